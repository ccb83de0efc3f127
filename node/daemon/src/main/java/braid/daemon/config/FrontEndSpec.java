package braid.daemon.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The front-end of a guest as configured: which of the machine's NICs join a bond, and how they
/// are driven.
///
/// A NIC is named by its MAC address (lower case, with colons), its PCI address (with the domain)
/// or its interface.
///
/// @param bond    the bond that the devices join
/// @param driver  how they are driven
/// @param devices NICs that join even if no node answers on them
/// @param ignore  NICs that are never touched
/// @param transparent the machine keeps its interface, and only the devices that were added for the
///                front-end join the bond
public record FrontEndSpec(
    String bond, Driver driver, List<String> devices, List<String> ignore, boolean transparent) {
  static final String KEY = "front-end";
  static final List<String> KEYS = List.of("bond", "driver", "devices", "ignore", "transparent");

  /// A node reports a failed NIC at once, so the interval only limits how soon a node that hangs is
  /// noticed. A shorter one costs an idle guest processor time.
  private static final String CCM_DEFAULT = "100ms";

  private static final int NAMED_MAX = 256;

  /// Who drives a device.
  public enum Driver {
    /// Braid's driver where an IOMMU allows it, otherwise the kernel's.
    AUTO,
    /// Braid's driver, through VFIO.
    VFIO,
    /// The kernel's driver; frames pass through a packet socket.
    KERNEL
  }

  /// Copies the lists.
  public FrontEndSpec {
    devices = List.copyOf(devices);
    ignore = List.copyOf(ignore);
  }

  static FrontEndSpec read(Field field) {
    field.only(KEYS);
    List<String> devices = nics(field, "devices");
    List<String> ignore = nics(field, "ignore");
    for (String nic : ignore) {
      if (devices.contains(nic)) {
        throw field.wrong("ignore", nic + " is in both 'devices' and 'ignore'", "Keep one");
      }
    }
    return new FrontEndSpec(
        field.required("bond", "ssi"),
        field.choice("driver", Driver.class, Driver.AUTO),
        devices,
        ignore,
        field.flag("transparent", false));
  }

  private static List<String> nics(Field field, String key) {
    List<String> written = field.items(key);
    if (written.size() > NAMED_MAX) {
      throw field.wrong(
          key,
          "'" + key + "' names more than " + NAMED_MAX + " NICs",
          "Remove those that are gone");
    }
    return written.stream().map(text -> nic(field, key, text)).toList();
  }

  private static String nic(Field field, String key, String text) {
    Optional<String> address =
        ValueParser.pciAddress(text).or(() -> ValueParser.mac(text).map(MacAddresses::text));
    if (address.isEmpty() && text.contains(":")) {
      throw field.wrong(
          key,
          "'"
              + text
              + "' in '"
              + key
              + "' is neither a MAC address, a PCI address nor an interface",
          "Write it as 02:00:00:00:00:01, 0000:01:00.0 or enp1s0");
    }
    return address.orElseGet(() -> field.interfaceName(key, text));
  }

  /// Reads a bond of the same file, with the front-end's defaults if it is the front-end's.
  BondSpec readBond(String name, Field field) {
    BondSpec spec = BondSpec.read(name, field);
    boolean checks = spec.texts().containsKey("ccm");
    return name.equals(bond) && checks && !field.has("ccm")
        ? spec.with(Map.of("ccm", CCM_DEFAULT))
        : spec;
  }

  /// Reads a guest of the same file. The front-end's interface has no anti-spoofing unless the file
  /// asks for it, because the host decides which MAC addresses this machine may use.
  GuestSpec readGuest(String name, Field field) {
    GuestSpec spec = GuestSpec.read(name, field);
    return presents(spec) && !field.has("allow") ? GuestSpec.read(name, field, false) : spec;
  }

  /// Checks it against the rest of the file.
  ///
  /// @throws ConfigException with place and remedy
  void check(NodeConfig config, String where) {
    BondSpec spec =
        config
            .bond(bond)
            .orElseThrow(() ->
                new ConfigException(
                    where,
                    "the front-end refers to unknown bond '" + bond + "'",
                    "Add bonds: {" + bond + ": {members: [\"*\"]}}"));
    if (spec.members().stream().noneMatch(MemberPattern::all)) {
      throw new ConfigException(
          where,
          "the members of bond '" + bond + "' are the front-end's devices",
          "Give it members: [\"*\"], and choose devices with 'devices' and 'ignore'");
    }
    List<GuestSpec> behind = config.guests().stream().filter(this::presents).toList();
    if (behind.size() != 1) {
      throw new ConfigException(
          where,
          "the front-end needs one 'tap' guest on bond '" + bond + "', not " + behind.size(),
          "Write guests: {ssi0: {tap: ssi0, bond: " + bond + ", mac: ADDRESS}}");
    }
    GuestSpec tap = behind.getFirst();
    if (transparent && (tap.mac() != 0 || tap.antiSpoof() || tap.offload())) {
      throw new ConfigException(
          where,
          "the TAP of a transparent front-end only passes the frames of another interface",
          "Give " + tap + " 'offload: off', and neither 'mac' nor 'anti-spoof'");
    }
  }

  /// Whether this guest is the front-end's interface.
  public boolean presents(GuestSpec guest) {
    return !guest.vhost() && guest.behind().equals(new GuestSpec.Behind(true, bond));
  }
}
