package braid.port.offload;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Frames of a TCP or UDP stream as a sender makes them, from a list of headers such as `eth ip4
/// udp vxlan eth ip6 tcp`. It shares no code with [Segmenter].
public final class Layers {
  /// Payload of each segment but the last.
  public static final int MSS = 1001;

  private Layers() {}

  /// Segment number `index`, built from the inside out. Addresses are all ones but for a last byte.
  public static byte[] packet(List<String> layers, int index, byte[] payload) {
    byte[] bytes = payload;
    for (int i = layers.size() - 1; i >= 0; i--) {
      String next = i + 1 < layers.size() ? layers.get(i + 1) : "";
      ByteBuffer out = ByteBuffer.allocate(bytes.length + 300);
      int checksumAt = header(out, layers.get(i), next, index, bytes.length);
      int headerBytes = out.position();
      bytes = Arrays.copyOf(out.put(bytes).array(), out.position());
      if (checksumAt > 0) {
        String layer = layers.get(i);
        // Each address adds 1 to a one's complement sum.
        int pseudo =
            layer.equals("tcp") || layer.equals("udp") ? 2 + protocol(layer) + bytes.length : 0;
        int covered = layer.equals("ip4") ? headerBytes : bytes.length;
        ByteBuffer.wrap(bytes).putShort(checksumAt, checksum(bytes, covered, pseudo));
      }
    }
    return bytes;
  }

  /// Returns the offset of the header's checksum, 0 for none.
  private static int header(ByteBuffer out, String layer, String next, int index, int rest) {
    switch (layer) {
      case "eth" -> out.putLong(0x0200_0000_0001_0200L).putInt(2).putShort(type(next));
      case "tag" -> out.putShort((short) 7).putShort(type(next));
      case "mpls" -> out.putInt(0x0001_0140);
      case "pppoe" -> out.putInt(0x1100_0001).putShort((short) (rest + 2)).putShort((short) 0x21);
      case "ip4" -> {
        out.putInt(0x4500_0000 | 20 + rest).putShort((short) (0xfffe + index));
        out.putShort((short) 0x4000).putInt(64 << 24 | protocol(next) << 16);
        out.putInt(0xffff_0001).putInt(0xffff_0001);
      }
      case "ip6" -> {
        out.putInt(0x6000_0000).putInt(rest << 16 | protocol(next) << 8 | 64);
        out.putLong(-1).putLong(0xffff_ffff_ffff_0001L).putLong(-1).putLong(0xffff_ffff_ffff_0001L);
      }
      case "options" -> out.putInt(protocol(next) << 24 | 0x0104).putInt(0);
      case "gre" -> out.putShort((short) 0).putShort(type(next));
      case "gre-sum" -> out.putShort((short) 0xa000).putShort(type(next)).putInt(0).putInt(99);
      case "gre-seq" -> out.putShort((short) 0x1000).putShort(type(next)).putInt(index);
      case "udp", "udp-nosum" -> out.putInt(0x8000_12b5).putInt((8 + rest) << 16);
      case "vxlan" -> out.putInt(0x0800_0000).putInt(0x4500_0000);
      case "geneve" -> out.putInt(0x3f00_6558).putInt(0x100).put(new byte[252]);
      case "tcp" ->
          out.putInt(0x8000_1451).putInt(index * MSS).putInt(1).putLong(0x5010_1000L << 32);
      default -> throw new IllegalArgumentException(layer);
    }
    return switch (layer) {
      case "ip4" -> 10;
      case "gre-sum" -> 4;
      case "udp" -> 6;
      case "tcp" -> 16;
      default -> 0;
    };
  }

  private static short type(String layer) {
    return (short)
        switch (layer) {
          case "ip4" -> 0x0800;
          case "ip6" -> 0x86dd;
          case "tag" -> 0x8100;
          case "mpls" -> 0x8847;
          case "pppoe" -> 0x8864;
          default -> 0x6558;
        };
  }

  private static int protocol(String layer) {
    return switch (layer) {
      case "ip4" -> 4;
      case "tcp" -> 6;
      case "udp", "udp-nosum" -> 17;
      case "ip6" -> 41;
      case "options" -> 60;
      default -> 47;
    };
  }

  private static short checksum(byte[] bytes, int length, int pseudo) {
    long sum = pseudo;
    for (int i = 0; i < length; i++) {
      sum += (bytes[i] & 0xff) << (i % 2 == 0 ? 8 : 0);
    }
    return (short) ~(sum % 0xffff);
  }
}
