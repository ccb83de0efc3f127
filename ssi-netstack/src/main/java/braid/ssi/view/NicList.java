package braid.ssi.view;

import braid.ssi.wire.Macs;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The NICs behind one device of a guest. It holds no address but the guest's own.
///
/// Format 1, in network byte order. A name is a length (1 byte) and that many ASCII characters.
///
/// | part | fields |
/// |---|---|
/// | head | flags (1), VLAN (2), the node's name, number of NICs (1) |
/// | each NIC | length of the rest (1), state (1), cause (1), Mbit/s (4), MTU (2), name |
/// | tail, with its flag | number of NICs without a device (1), and each of those as above |
/// | guest, with its flag | address (6), number of counts (1), one for each [RefusalCause] (8) |
///
/// The flags are dedicated (1), aliases (2), tail (4) and guest (8). Every dedicated device permits
/// aliases, and a front-end of 3429368a pools only with that flag. A reader skips further bytes of
/// a NIC and of the list, so that later releases can add fields.
///
/// @param node      the node that serves the device
/// @param dedicated the device stands for exactly one NIC, as in the per-NIC layout
/// @param vlan      the guest's VLAN, 0 for none
/// @param nics      at most [#NICS_MAX]
/// @param withoutDevice on a dedicated device, the NICs of the node's bond for which the guest has
///                  no device; at most [#NICS_MAX] together with `nics`
/// @param guest     what the node says of the guest itself
public record NicList(
    String node,
    boolean dedicated,
    int vlan,
    List<Nic> nics,
    List<Nic> withoutDevice,
    Guest guest) {
  /// As many as a bond can have members.
  public static final int NICS_MAX = 64;

  /// The longest encoded list.
  public static final int BYTES_MAX = 9 * 1024;

  /// What the configuration allows as a name. No such name can control a terminal.
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9_.-]{0,62}";

  private static final Pattern NODE = Pattern.compile(NAME);
  private static final Pattern NIC = Pattern.compile(NAME + "/" + NAME);
  private static final int NIC_FIXED_BYTES = 9;
  private static final int DEDICATED = 1;
  private static final int ALIASES = 2;
  private static final int TAIL = 4;
  private static final int GUEST = 8;
  private static final int VLAN_MAX = 4094;
  private static final int MTU_MAX = 65_535;

  /// The use of a NIC, best first. The order is part of the format.
  public enum State {
    /// It carries the guest's traffic.
    ACTIVE,
    /// It can take over.
    STANDBY,
    /// It cannot be used.
    DOWN
  }

  /// Why a NIC is in its state. The order is part of the format.
  public enum Cause {
    /// There is nothing to say, or the reader does not know the cause's number.
    NONE(""),
    /// The NIC has no link.
    NO_CARRIER("no carrier"),
    /// The node that has the NIC cannot be reached.
    HOST_UNREACHABLE("its host does not answer"),
    /// Beacons or probes get no reply through the NIC.
    SILENT("the LAN does not answer"),
    /// An operator keeps traffic off the NIC.
    DRAINED("drained"),
    /// The NIC works again, and waits for its hold time.
    RECOVERING("recovering"),
    /// The NIC may lead to another LAN, or lacks an MTU or a VLAN.
    LIMITED("used last"),
    /// The node's bond no longer has a NIC of this name, although no host has failed.
    REMOVED("removed or renamed"),
    /// The node that has the NIC was stopped in order.
    STOPPED("its node is stopped"),
    /// The NIC loses frames, and another does not.
    LOSSY("it loses frames");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    /// The cause in words; empty for [#NONE].
    public String text() {
      return text;
    }
  }

  /// One NIC.
  ///
  /// @param name      `NODE/NIC`
  /// @param speedMbps its line rate, 0 when unknown
  /// @param mtu       bytes of payload, 0 when unknown
  public record Nic(String name, State state, Cause cause, int speedMbps, int mtu) {
    /// @throws IllegalArgumentException for a name or number that the format does not allow
    public Nic {
      if (!NIC.matcher(name).matches() || speedMbps < 0 || mtu < 0 || mtu > MTU_MAX) {
        throw new IllegalArgumentException("a NIC has an invalid name, speed or MTU");
      }
    }
  }

  /// The guest behind the device.
  ///
  /// @param mac     of a per-NIC guest its own address, which its first device has; otherwise 0
  /// @param refused how many frames of the device's present driver the node has dropped, where
  ///     there are any
  public record Guest(long mac, Map<RefusalCause, Long> refused) {
    /// Nothing is to be said, or the node is too old to say it.
    public static final Guest NONE = new Guest(0, Map.of());

    /// @throws IllegalArgumentException for a group address, or a count that is not positive
    public Guest {
      refused = Map.copyOf(refused);
      if ((mac != 0 && !Macs.station(mac)) || refused.values().stream().anyMatch(n -> n <= 0)) {
        throw new IllegalArgumentException("a guest has an invalid address or count");
      }
    }
  }

  /// @throws IllegalArgumentException for a name or number that the format does not allow
  public NicList {
    nics = List.copyOf(nics);
    withoutDevice = List.copyOf(withoutDevice);
    int count = nics.size() + withoutDevice.size();
    if (!NODE.matcher(node).matches() || vlan < 0 || vlan > VLAN_MAX || count > NICS_MAX) {
      throw new IllegalArgumentException("a list has an invalid node, VLAN or length");
    }
  }

  /// A list that says nothing of the guest.
  public NicList(
      String node, boolean dedicated, int vlan, List<Nic> nics, List<Nic> withoutDevice) {
    this(node, dedicated, vlan, nics, withoutDevice, Guest.NONE);
  }

  /// A list that names no NIC without a device.
  public NicList(String node, boolean dedicated, int vlan, List<Nic> nics) {
    this(node, dedicated, vlan, nics, List.of());
  }

  /// The same NICs, with what is said of the guest.
  public NicList with(Guest told) {
    return new NicList(node, dedicated, vlan, nics, withoutDevice, told);
  }

  /// The list in format 1.
  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    int flags = (dedicated ? DEDICATED | ALIASES : 0) | (withoutDevice.isEmpty() ? 0 : TAIL);
    flags |= guest.equals(Guest.NONE) ? 0 : GUEST;
    out.put((byte) flags).putShort((short) vlan);
    putName(out, node);
    putNics(out, nics);
    if (!withoutDevice.isEmpty()) {
      putNics(out, withoutDevice);
    }
    if ((flags & GUEST) != 0) {
      out.putShort((short) (guest.mac >>> 32)).putInt((int) guest.mac);
      out.put((byte) RefusalCause.values().length);
      for (RefusalCause why : RefusalCause.values()) {
        out.putLong(guest.refused.getOrDefault(why, 0L));
      }
    }
    byte[] bytes = new byte[out.position()];
    out.get(0, bytes);
    return bytes;
  }

  private static void putNics(ByteBuffer out, List<Nic> nics) {
    out.put((byte) nics.size());
    for (Nic nic : nics) {
      out.put((byte) (NIC_FIXED_BYTES + nic.name.length()));
      out.put(code(nic.state)).put(code(nic.cause));
      out.putInt(nic.speedMbps).putShort((short) nic.mtu);
      putName(out, nic.name);
    }
  }

  @SuppressWarnings("EnumOrdinal") // the format is defined by the order of the constants
  private static byte code(Enum<?> constant) {
    return (byte) constant.ordinal();
  }

  private static void putName(ByteBuffer out, String name) {
    out.put((byte) name.length()).put(name.getBytes(StandardCharsets.US_ASCII));
  }

  /// Reads a list from any bytes.
  ///
  /// @return empty when they are not a valid list
  public static Optional<NicList> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      int flags = in.get();
      int vlan = Short.toUnsignedInt(in.getShort());
      String node = name(in);
      List<Nic> nics = nics(in);
      List<Nic> tail = (flags & TAIL) == 0 ? List.of() : nics(in);
      Guest guest = (flags & GUEST) == 0 ? Guest.NONE : guest(in);
      return Optional.of(new NicList(node, (flags & DEDICATED) != 0, vlan, nics, tail, guest));
    } catch (BufferUnderflowException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Guest guest(ByteBuffer in) {
    long mac = Short.toUnsignedLong(in.getShort()) << 32 | Integer.toUnsignedLong(in.getInt());
    RefusalCause[] known = RefusalCause.values();
    Map<RefusalCause, Long> refused = new EnumMap<>(RefusalCause.class);
    for (int i = 0, count = Byte.toUnsignedInt(in.get()); i < count; i++) {
      long frames = in.getLong();
      if (frames != 0 && i < known.length) {
        refused.put(known[i], frames);
      }
    }
    return new Guest(mac, refused);
  }

  private static List<Nic> nics(ByteBuffer in) {
    List<Nic> nics = new ArrayList<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      nics.add(nic(ByteBuffer.wrap(counted(in))));
    }
    return nics;
  }

  private static Nic nic(ByteBuffer in) {
    State state = constant(State.values(), in.get(), State.DOWN);
    Cause cause = constant(Cause.values(), in.get(), Cause.NONE);
    int speed = in.getInt();
    int mtu = Short.toUnsignedInt(in.getShort());
    return new Nic(name(in), state, cause, speed, mtu);
  }

  private static <T> T constant(T[] all, byte code, T unknown) {
    return code >= 0 && code < all.length ? all[code] : unknown;
  }

  private static String name(ByteBuffer in) {
    return new String(counted(in), StandardCharsets.US_ASCII);
  }

  private static byte[] counted(ByteBuffer in) {
    byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
    in.get(bytes);
    return bytes;
  }
}
