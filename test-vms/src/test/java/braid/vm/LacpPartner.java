package braid.vm;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.wrap.ThroughPort;
import braid.ssi.BondMode;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.MemberConfig;
import braid.ssi.lacp.AdSelect;
import braid.ssi.lacp.LacpConfig;
import braid.ssi.lacp.LacpRate;
import braid.ssi.lacp.LacpStatus;
import braid.ssi.monitor.Carrier;
import braid.ssi.wire.LocalAddresses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The other end of a guest's two cables: a bond in mode 802.3ad over two vhost-user devices, and a
/// TAP `lag0` above it. A program of its own, so that it can run in a network namespace.
///
/// Arguments: the directory for the sockets `n0` and `n1`, and the rate. Then one command a line:
/// ```
/// cable I in|out  plugs or pulls cable I; both ends lose the carrier, the guest's gets it back
/// carrier I       our end of cable I gets the carrier back, too
/// count           prints "count n0 rx= tx= n1 rx= tx=": frames from and to the guest so far
/// links           prints "links n0=STATE n1=STATE": the states of our mux machines
/// ```
/// Ends with its input.
final class LacpPartner {
  static final String TAP = "lag0";
  private static final long MAC = 0x0200_0000_0e00L;
  private static final long GUEST_MAC = 0x0200_0000_0d00L;
  private static final int CABLES = 2;
  private static final int CONTROL_FRAMES = 256;
  private static final int CONTROL_FRAME_BYTES = 192;
  private static final int TAP_FRAMES = 128;

  /// The cable when it is in; the same speed as the guest was told, since LACP's key is made of it.
  private static final LinkState GIGABIT = new LinkState(true, 1000);

  private final Arena arena = Arena.ofShared();
  private final IoUring ring = new IoUring(512);
  private final Worker worker = new Worker("partner", Clock.SYSTEM, ring, 50_000);
  private final List<VhostUserEndpoint> servers = new ArrayList<>();
  private final List<CablePort> cables = new ArrayList<>();

  private final Bond bond;

  /// A port whose cable can be pulled.
  private static final class CablePort extends ThroughPort {
    private boolean pulled;

    CablePort(Port inner) {
      super(inner);
    }

    @Override
    public int receive(Frame[] into, int max) {
      int count = super.receive(into, max);
      if (!pulled) {
        return count;
      }
      release(into, count);
      return 0;
    }

    @Override
    public void send(Frame[] frames, int count) {
      if (pulled) {
        release(frames, count);
      } else {
        super.send(frames, count);
      }
    }

    private static void release(Frame[] frames, int count) {
      for (int i = 0; i < count; i++) {
        frames[i].release();
      }
    }

    @Override
    public LinkState link() {
      return pulled ? LinkState.DOWN : super.link();
    }
  }

  private MemorySegment memory(long bytes) {
    return arena.allocate(bytes, 4096);
  }

  private LacpPartner(LacpRate rate) {
    BondConfig config =
        BondConfig.DEFAULT
            .withMode(BondMode.LACP)
            .withMonitors(Carrier.ONLY)
            .withLacp(new LacpConfig(rate, true, 0, AdSelect.STABLE, 65_535, 0));
    bond =
        new Bond(
            "lag",
            LocalAddresses.of(MAC),
            config,
            new FramePool(
                memory(FramePool.bytesFor(CONTROL_FRAMES, CONTROL_FRAME_BYTES)),
                CONTROL_FRAME_BYTES,
                0),
            worker.clock(),
            change -> System.out.println(change));
  }

  private void open(Path directory) {
    KernelPort tap =
        new KernelPort(
            TAP, Tap.open(TAP), ring, worker.clock(), memory(KernelPort.memoryFor(TAP_FRAMES)));
    try (Netlink netlink = new Netlink()) {
      int index = netlink.requireLink(TAP).index();
      netlink.setMac(index, MAC);
      netlink.setUp(index, true);
    }
    for (int i = 0; i < CABLES; i++) {
      VhostNetDevice device = new VhostNetDevice("n" + i, worker.clock(), ring);
      CablePort cable = new CablePort(device.pair(0));
      cables.add(cable);
      bond.add(cable, new MemberConfig("n" + i, MAC + 1 + i, 0, 0));
      servers.add(
          new VhostUserEndpoint(
              new VhostUserEndpoint.Settings(
                  "n" + i,
                  directory.resolve("n" + i),
                  false,
                  NetDevice.of(GUEST_MAC + i, 1500).withOffloads()),
              device,
              worker,
              Clock.SYSTEM,
              () -> false));
    }
    worker.add(new Cable(bond, tap));
    worker.start();
    servers.forEach(VhostUserEndpoint::start);
  }

  private void cable(int index, boolean pulled) {
    servers.get(index).link(pulled ? LinkState.DOWN : GIGABIT);
    if (pulled) {
      worker.submit(() -> cables.get(index).pulled = true);
    }
  }

  private void carrier(int index) {
    worker.submit(() -> cables.get(index).pulled = false);
  }

  private void count() {
    StringBuilder line = new StringBuilder("count");
    for (CablePort cable : cables) {
      PortCounters counters = cable.counters();
      line.append(' ').append(cable.name());
      line.append(" rx=").append(counters.rxFrames.get());
      line.append(" tx=").append(counters.txFrames.get());
    }
    System.out.println(line);
  }

  private void links() {
    StringBuilder line = new StringBuilder("links");
    for (LacpStatus link : worker.call(bond::aggregation)) {
      line.append(' ').append(link.member()).append('=').append(link.mux());
    }
    System.out.println(line);
  }

  private void obey(BufferedReader commands) throws IOException {
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      String[] words = line.split(" ");
      switch (words[0]) {
        case "cable" -> cable(Integer.parseInt(words[1]), words[2].equals("out"));
        case "carrier" -> carrier(Integer.parseInt(words[1]));
        case "count" -> count();
        case "links" -> links();
        default -> System.out.println("no such command: " + line);
      }
    }
  }

  public static void main(String[] arguments) throws IOException {
    LacpRate rate = LacpRate.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    LacpPartner partner = new LacpPartner(rate);
    partner.open(Path.of(arguments[0]));
    System.out.println("partner is ready");
    partner.obey(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)));
    partner.servers.forEach(VhostUserEndpoint::close);
    partner.worker.close();
  }
}
