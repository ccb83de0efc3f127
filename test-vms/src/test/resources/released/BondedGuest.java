package example;

import braid.guest.TransportException;
import braid.guest.ssi.SsiStack;
import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import braid.ssi.BondMode;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// A guest without a kernel: it answers ARP and ping through all NICs of a cluster.
public final class BondedGuest implements Pump {
  // Offsets in a frame with ARP (RFC 826).
  private static final int ARP_OPERATION = 20;
  private static final int ARP_SENDER_MAC = 22;
  private static final int ARP_SENDER = 28;
  private static final int ARP_TARGET_MAC = 32;
  private static final int ARP_TARGET = 38;

  // Offsets in a frame with ICMP over IPv4 without options (RFC 791, RFC 792).
  private static final int IP_VERSION = 14;
  private static final int IP_FRAGMENT = 20;
  private static final int IP_PROTOCOL = 23;
  private static final int IP_SOURCE = 26;
  private static final int IP_DESTINATION = 30;
  private static final int ICMP_TYPE = 34;
  private static final int ICMP_CHECKSUM = 36;

  /// Both kinds of request have at least so many bytes.
  private static final int REQUEST_BYTES = 42;

  private final Port port;
  private final long mac;
  private final int address;
  private final Frame[] batch = new Frame[32];

  private BondedGuest(Port port, long mac, int address) {
    this.port = port;
    this.mac = mac;
    this.address = address;
  }

  /// The worker calls this in a loop. A request becomes its own reply, so nothing is copied.
  @Override
  public int pump() {
    int count = port.receive(batch, batch.length);
    int room = port.room();
    int replies = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = batch[i];
      if (replies < room && frame.headLength() >= REQUEST_BYTES && (arp(frame) || ping(frame))) {
        frame.putMac(Ethernet.DESTINATION, frame.mac(Ethernet.SOURCE));
        frame.putMac(Ethernet.SOURCE, mac);
        frame.plainHeader();
        batch[replies++] = frame;
      } else {
        frame.release();
      }
    }
    // The bond takes each call of send for traffic, and then checks its members more often.
    if (replies > 0) {
      port.send(batch, replies);
    }
    port.flush();
    return count;
  }

  /// Turns an ARP request for our address into the reply; false for any other frame.
  private boolean arp(Frame frame) {
    if (Ethernet.type(frame) != Ethernet.TYPE_ARP
        || frame.u16(ARP_OPERATION) != 1
        || frame.i32(ARP_TARGET) != address) {
      return false;
    }
    frame.put16(ARP_OPERATION, 2);
    frame.putMac(ARP_TARGET_MAC, frame.mac(ARP_SENDER_MAC));
    frame.put32(ARP_TARGET, frame.i32(ARP_SENDER));
    frame.putMac(ARP_SENDER_MAC, mac);
    frame.put32(ARP_SENDER, address);
    return true;
  }

  /// Turns an unfragmented echo request for our address into the reply; false for any other frame.
  private boolean ping(Frame frame) {
    if (Ethernet.type(frame) != Ethernet.TYPE_IPV4
        || frame.u8(IP_VERSION) != 0x45
        || (frame.u16(IP_FRAGMENT) & 0x3fff) != 0
        || frame.u8(IP_PROTOCOL) != 1
        || frame.i32(IP_DESTINATION) != address
        || frame.u8(ICMP_TYPE) != 8) {
      return false;
    }
    frame.put32(IP_DESTINATION, frame.i32(IP_SOURCE));
    frame.put32(IP_SOURCE, address);
    frame.put8(ICMP_TYPE, 0);
    // The type has fallen by 8, so the checksum rises by as much (RFC 1624).
    int checksum = frame.u16(ICMP_CHECKSUM) + 0x0800;
    frame.put16(ICMP_CHECKSUM, (checksum + (checksum >>> 16)) & 0xffff);
    return true;
  }

  @Override
  public boolean arm() {
    return port.arm();
  }

  @Override
  public long deadline() {
    return port.deadline();
  }

  /// Runs until the process is ended. Without a socket it takes this machine's virtio NICs.
  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length < 2) {
      System.err.println("usage: java -jar bonded-guest.jar IPV4-ADDRESS MODE [SOCKET...]");
      System.exit(2);
    }
    try {
      start(arguments[0], arguments[1], List.of(arguments).subList(2, arguments.length));
    } catch (IllegalArgumentException | TransportException | LinuxException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
    Thread.currentThread().join();
  }

  private static void start(String ip, String mode, List<String> sockets) {
    int address = ByteBuffer.wrap(Inet4Address.ofLiteral(ip).getAddress()).getInt();
    SsiStack.Builder settings = SsiStack.builder().mode(BondMode.of(mode));
    if (sockets.isEmpty()) {
      settings.allPciDevices();
    } else {
      settings.sockets(sockets.stream().map(Path::of).toList());
    }
    Worker worker =
        new Worker("guest", Clock.SYSTEM, IoUring.withFallback(256), /* spinNanos= */ 0);
    SsiStack ssi = settings.open(worker.start());
    // Closing gives the NICs back to the kernel.
    Runtime.getRuntime().addShutdownHook(new Thread(ssi::close));
    worker.run(() -> worker.add(new BondedGuest(ssi.port(), ssi.mac(), address)));
    ssi.onChange(nics -> System.out.println(nics.isEmpty() ? ssi.devices() : nics));
  }
}
