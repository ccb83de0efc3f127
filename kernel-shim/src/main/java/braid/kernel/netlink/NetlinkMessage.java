package braid.kernel.netlink;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.jextract.rtattr;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// A netlink request being written, and the reading of attributes. All of netlink is aligned to 4
/// bytes: a header of 16, a body that the message type defines, then attributes of length, type and
/// value.
public final class NetlinkMessage {
  private static final int BYTES_MAX = 1024;
  private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED;
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
  private static final int TYPE_MASK = Sys.NLA_TYPE_MASK() & 0xffff;

  /// Flag of an attribute that holds attributes; some requests need it.
  public static final int NESTED = Sys.NLA_F_NESTED();

  /// `NLM_F_DUMP_INTR` of linux/netlink.h.
  public static final int DUMP_INTERRUPTED = Sys.NLM_F_DUMP_INTR();

  /// The address family of messages about bridges.
  public static final int AF_BRIDGE = Sys.AF_BRIDGE();

  private final MemorySegment memory;
  private int length = (int) nlmsghdr.sizeof();

  /// A request without a body.
  ///
  /// @param type  RTM_*
  /// @param flags NLM_F_* besides NLM_F_REQUEST
  public NetlinkMessage(int type, int flags) {
    this(type, flags, BYTES_MAX);
  }

  /// The same with room for that many bytes in all.
  public NetlinkMessage(int type, int flags, int bytes) {
    memory = Arena.ofAuto().allocate(bytes, 8);
    nlmsghdr.nlmsg_type(memory, (short) type);
    nlmsghdr.nlmsg_flags(memory, (short) (flags | Sys.NLM_F_REQUEST()));
  }

  /// A request about the interface `index`, or about all or a named one with 0.
  public static NetlinkMessage link(int type, int flags, int index) {
    NetlinkMessage message = new NetlinkMessage(type, flags);
    MemorySegment body = message.body(ifinfomsg.sizeof());
    ifinfomsg.ifi_index(body, index);
    return message;
  }

  /// A request about the interface `port` as a port of a bridge.
  public static NetlinkMessage bridgePort(int type, int flags, int port) {
    NetlinkMessage message = new NetlinkMessage(type, flags);
    MemorySegment body = message.body(ifinfomsg.sizeof());
    ifinfomsg.ifi_family(body, (byte) AF_BRIDGE);
    ifinfomsg.ifi_index(body, port);
    return message;
  }

  /// A request for a dump of all objects of an address family.
  public static NetlinkMessage all(int type, long bodyBytes, int family) {
    NetlinkMessage message = new NetlinkMessage(type, Sys.NLM_F_DUMP());
    // The family is the first byte of all of them.
    message.body(bodyBytes).set(ValueLayout.JAVA_BYTE, 0, (byte) family);
    return message;
  }

  /// Appends `bytes` zero bytes, the body of the type.
  public MemorySegment body(long bytes) {
    MemorySegment body = memory.asSlice(length, bytes);
    length += align((int) bytes);
    return body;
  }

  /// An attribute of these bytes.
  public NetlinkMessage attribute(int type, byte[] value) {
    int at = open(type);
    MemorySegment.copy(value, 0, memory, ValueLayout.JAVA_BYTE, length, value.length);
    length += value.length;
    return close(at);
  }

  /// An attribute with a value as the kernel sent it.
  public NetlinkMessage attribute(int type, MemorySegment value) {
    int at = open(type);
    MemorySegment.copy(value, 0, memory, length, value.byteSize());
    length += (int) value.byteSize();
    return close(at);
  }

  /// A number of 32 bits in host order.
  public NetlinkMessage attribute(int type, int value) {
    int at = open(type);
    memory.set(INT, length, value);
    length += Integer.BYTES;
    return close(at);
  }

  /// A string, with the closing zero that the kernel expects.
  public NetlinkMessage attribute(int type, String value) {
    return attribute(type, (value + '\0').getBytes(StandardCharsets.UTF_8));
  }

  /// An attribute that holds those which `content` appends.
  public NetlinkMessage nested(int type, Runnable content) {
    int at = open(type | NESTED);
    content.run();
    return close(at);
  }

  /// A number in network order, as netfilter has them.
  public NetlinkMessage bigEndian(int type, int value) {
    return attribute(type, Integer.reverseBytes(value));
  }

  /// Starts an attribute that holds attributes.
  ///
  /// @return what [#close] needs
  public int open(int type) {
    int at = length;
    memory.set(SHORT, at + rtattr.rta_type$offset(), (short) type);
    length += (int) rtattr.sizeof();
    return at;
  }

  /// Ends the attribute that was opened at `at`.
  public NetlinkMessage close(int at) {
    memory.set(SHORT, at + rtattr.rta_len$offset(), (short) (length - at));
    length = align(length);
    return this;
  }

  /// Appends attributes that are encoded already.
  public NetlinkMessage append(MemorySegment attributes) {
    body(attributes.byteSize()).copyFrom(attributes);
    return this;
  }

  /// What has been written behind the header.
  public MemorySegment content() {
    return memory.asSlice(nlmsghdr.sizeof(), length - nlmsghdr.sizeof());
  }

  /// The finished message.
  public MemorySegment finish(int sequence) {
    nlmsghdr.nlmsg_seq(memory, sequence);
    nlmsghdr.nlmsg_len(memory, length);
    return memory.asSlice(0, length);
  }

  /// The objects changed during the dump that this message is part of, so it may lack some.
  public static boolean interrupted(MemorySegment header) {
    return (nlmsghdr.nlmsg_flags(header) & DUMP_INTERRUPTED) != 0;
  }

  /// Takes one attribute.
  public interface Visitor {
    void attribute(int type, MemorySegment value);
  }

  /// Rounds a length up to the alignment of netlink.
  public static int align(int bytes) {
    return (bytes + 3) & ~3;
  }

  /// The value of the first attribute of `type`, empty when there is none.
  ///
  /// @param attributes what follows a body
  public static MemorySegment find(MemorySegment attributes, int type) {
    long at = 0;
    while (at + rtattr.sizeof() <= attributes.byteSize()) {
      int bytes = attributes.get(SHORT, at + rtattr.rta_len$offset()) & 0xffff;
      if (bytes < rtattr.sizeof() || bytes > attributes.byteSize() - at) {
        break;
      }
      if ((attributes.get(SHORT, at + rtattr.rta_type$offset()) & TYPE_MASK) == type) {
        return attributes.asSlice(at + rtattr.sizeof(), bytes - rtattr.sizeof());
      }
      at += align(bytes);
    }
    return MemorySegment.NULL;
  }

  /// Shows all attributes, in their order.
  public static void each(MemorySegment attributes, Visitor visitor) {
    long at = 0;
    while (at + rtattr.sizeof() <= attributes.byteSize()) {
      int bytes = attributes.get(SHORT, at + rtattr.rta_len$offset()) & 0xffff;
      if (bytes < rtattr.sizeof() || bytes > attributes.byteSize() - at) {
        break;
      }
      visitor.attribute(
          attributes.get(SHORT, at + rtattr.rta_type$offset()) & TYPE_MASK,
          attributes.asSlice(at + rtattr.sizeof(), bytes - rtattr.sizeof()));
      at += align(bytes);
    }
  }

  /// A value of 32 bits in host order, or `otherwise` if it is shorter.
  public static int number(MemorySegment value, int otherwise) {
    return value.byteSize() >= Integer.BYTES ? value.get(INT, 0) : otherwise;
  }

  /// The attribute of `type` as a number of 1, 2 or 4 bytes; 0 when there is none.
  public static int unsigned(MemorySegment attributes, int type) {
    MemorySegment value = find(attributes, type);
    return switch ((int) value.byteSize()) {
      case Byte.BYTES -> value.get(ValueLayout.JAVA_BYTE, 0) & 0xff;
      case Short.BYTES -> value.get(SHORT, 0) & 0xffff;
      default -> number(value, 0);
    };
  }

  /// A value as UTF-8 text, up to its first zero.
  public static String string(MemorySegment value) {
    byte[] bytes = value.toArray(ValueLayout.JAVA_BYTE);
    int end = 0;
    while (end < bytes.length && bytes[end] != 0) {
      end++;
    }
    return new String(bytes, 0, end, StandardCharsets.UTF_8);
  }

  /// A value as a MAC address in the low 48 bits; 0 unless it has 6 bytes.
  public static long mac(MemorySegment value) {
    if (value.byteSize() != 6) {
      return 0;
    }
    ValueLayout.OfShort big = SHORT.withOrder(ByteOrder.BIG_ENDIAN);
    return (value.get(big, 0) & 0xffffL) << 32
        | (value.get(big, 2) & 0xffffL) << 16
        | (value.get(big, 4) & 0xffffL);
  }
}
