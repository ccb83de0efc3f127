package braid.ssi.ip;

import static braid.ssi.ip.IpFrames.PEER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.net.Namespace;
import braid.kernel.net.Tap;
import braid.kernel.sys.Linux;
import braid.port.Frame;
import braid.port.Memory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Linux and the IP host have the same addresses, get the same frames, and must answer and deliver
/// the same. The frames are the samples, each cut at every length, and with every byte changed.
///
/// Linux handles a frame inside the write to its TAP, so nothing here waits.
@Tag("real")
class IpHostOracleTest {
  private static final HexFormat HEX = HexFormat.of();

  private final long buffer = Arena.global().allocate(1 << 16).address();
  private final List<String> differences = new ArrayList<>();
  private IpLab lab;
  private Tap tap;
  private DatagramChannel socket;
  private int answered;
  private int dropped;

  @Test
  void itAnswersAndDropsWhatLinuxDoes() throws Exception {
    try (Namespace linux = new Namespace("ip-oracle");
        Tap opened = linux.run(() -> Tap.open("oracle")).join();
        DatagramChannel bound = linux.run(DatagramChannel::open).join()) {
      tap = opened;
      socket = bound;
      socket.bind(new InetSocketAddress(7)).configureBlocking(false);
      configure(linux);
      for (Map.Entry<String, byte[]> sample : IpFrames.samples().entrySet()) {
        // Neither may still hold the last sample's packets for an unknown neighbour.
        linux.exec("ip neighbour flush dev oracle");
        lab = new IpLab();
        compareChanges(sample.getKey(), sample.getValue());
      }
    }

    assertThat(differences).isEmpty();
    assertThat(answered).isGreaterThan(1000);
    assertThat(dropped).isGreaterThan(1000);
  }

  private void configure(Namespace linux) {
    tap.offload(false, false, false, false, false);
    """
    sysctl -qw net.ipv6.conf.oracle.disable_ipv6=0 net.ipv6.conf.oracle.accept_dad=0 net.ipv6.conf.oracle.accept_ra=0
    sysctl -qw net.ipv4.icmp_ratemask=0 net.ipv6.icmp.ratemask=200 net.ipv4.conf.all.accept_source_route=0
    sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.oracle.rp_filter=0
    ip link set oracle address 02:00:00:00:00:50 addrgenmode none
    ip link set oracle up
    ip address add 10.77.0.50/24 dev oracle
    ip address add fd77::50/64 dev oracle nodad
    ip address add fe80::ff:fe00:50/64 dev oracle nodad
    ip neighbour add 10.77.0.1 lladdr 02:00:00:00:00:01 dev oracle
    ip neighbour add fd77::1 lladdr 02:00:00:00:00:01 dev oracle
    ip neighbour add fe80::1 lladdr 02:00:00:00:00:01 dev oracle
    ip route add default via 10.77.0.1
    ip route add default via fd77::1
    """
        .lines()
        .forEach(linux::exec);
    // The groups of an address are joined by a task of the kernel.
    await().until(() -> !ofLinux(IpFrames.solicitation(IpFrames.PEER6, "0101" + PEER)).isEmpty());
  }

  private void compareChanges(String name, byte[] sample) throws IOException {
    compare(name, sample);
    compare(name + ", padded", Arrays.copyOf(sample, sample.length + 9));
    for (String tag : List.of("8100a000", "81000005")) {
      String hex = HEX.formatHex(sample);
      compare(
          name + ", tag " + tag, IpFrames.bytes(hex.substring(0, 24) + tag + hex.substring(24)));
    }
    for (int at = 0; at < sample.length; at++) {
      if (at >= 14) {
        compare(name + ", cut at " + at, Arrays.copyOf(sample, at));
      }
      for (int value : new int[] {sample[at] ^ 1, sample[at] ^ 0x20, 0, 0xff}) {
        byte[] changed = sample.clone();
        changed[at] = (byte) value;
        String what = "%s, byte %d = %02x".formatted(name, at, value & 0xff);
        if (!knownToDiffer(name, at, changed)) {
          compare(what, changed);
          compare(what + " with right checksums", IpFrames.withChecksums(changed));
        }
      }
    }
  }

  private static boolean knownToDiffer(String name, int at, byte[] frame) {
    // The host refuses a broadcast address as a source.
    int source = name.startsWith("arp") ? 28 : 26;
    boolean fromBroadcast =
        frame[12] == 8 && HEX.formatHex(frame, source, source + 4).equals("0a4d00ff");
    // Linux takes a length of 0 before hop-by-hop options for a jumbogram's.
    boolean jumbogram = name.startsWith("hop") && frame[19] == 0;
    // Linux keeps this test's permanent entry for the peer, where the host learns the new address.
    return fromBroadcast || jumbogram || (name.equals("solicitation") && at >= 80);
  }

  private void compare(String what, byte[] frame) throws IOException {
    List<String> expected = ofLinux(frame);
    lab.after(1);
    lab.greet();
    lab.received.clear();
    List<String> actual = answers(lab.exchange(frame));
    actual.addAll(lab.received);
    if (!actual.equals(expected)) {
      differences.add("%s: Linux %s, the host %s".formatted(what, expected, actual));
    }
    answered += expected.isEmpty() ? 0 : 1;
    dropped += expected.isEmpty() ? 1 : 0;
  }

  private List<String> ofLinux(byte[] frame) throws IOException {
    int header = Frame.HEADER_BYTES;
    Memory.write(new byte[header], 0, buffer, header);
    Memory.write(frame, 0, buffer + header, frame.length);
    assertThat(Linux.write(tap.fd(), buffer, header + frame.length))
        .isEqualTo(header + frame.length);
    List<byte[]> sent = new ArrayList<>();
    for (long bytes; (bytes = Linux.read(tap.fd(), buffer, 1 << 16)) > 0; ) {
      sent.add(new byte[(int) bytes - header]);
      Memory.read(buffer + header, sent.getLast(), 0, sent.getLast().length);
    }
    List<String> all = answers(sent);
    ByteBuffer data = ByteBuffer.allocate(2048);
    for (SocketAddress from; (from = socket.receive(data.clear())) != null; ) {
      all.add(
          IpLab.datagram((InetSocketAddress) from, Arrays.copyOf(data.array(), data.position())));
    }
    return all;
  }

  /// The frames without what a host sends by itself, and without the fields that it may choose. Also
  /// left out is the error about a malformed option or fragment, which the host drops without one.
  private static List<String> answers(List<byte[]> frames) {
    List<String> all = new ArrayList<>();
    for (byte[] frame : frames) {
      String macs = HEX.formatHex(frame, 0, 12);
      int type = ByteBuffer.wrap(frame).getChar(12);
      if (type == 0x0806 && frame[21] == 2) {
        all.add(macs + " arp " + HEX.formatHex(frame, 14, 42));
      } else if (type == 0x0800 && frame[23] != 2 && frame[34] != 12) {
        all.add(macs + " ip " + HEX.formatHex(frame, 26, frame.length));
      } else if (type == 0x86dd
          && frame[20] != 0
          && (frame[54] & 0xff) != 135
          && (frame[54] != 4 || frame[55] == 1)) {
        all.add(macs + " ip6 " + HEX.formatHex(frame, 21, frame.length));
      }
    }
    return all;
  }
}
