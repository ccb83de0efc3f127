package braid.tck.device;

import braid.tck.driver.Arrival;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.program.JudgedMachine;
import braid.tck.program.QemuComplaint;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A machine whose guest is the kit's own driver on a thread, and answers ARP and ping. A test
/// plants a fault by setting a field before the first boot.
final class ScriptedGuest implements JudgedMachine {
  private static final long MAC = 0x0200_0000_0b01L;

  final List<Long> offers = new CopyOnWriteArrayList<>();
  Setup setup = Setup.SPLIT.may(Bits.MRG_RXBUF);
  int address = 0x0a09_0902;

  /// What the driver does with the largest queues, or null if the machine has only one size.
  Setup largeSetup;

  /// What the driver does if an offer allows it, or null.
  Setup packedSetup;

  /// The machine ends when it receives such a packet.
  Predicate<Packet> endsAt = _ -> false;

  /// The reply to such a ping has a wrong byte.
  Predicate<Packet> damages = _ -> false;

  /// In every boot, the machine ends when the kit begins its second step.
  boolean endsInSecondStep;

  boolean endsAtBoot;

  /// Sets the rings up, and offers the receive buffers.
  Consumer<NetDriver> starts = NetDriver::start;

  /// Changes each packet that is sent.
  UnaryOperator<Packet> sends = packet -> packet;

  /// What the console shows when the driver finds its ring damaged, or null for nothing.
  String panic;

  List<Step> steps = List.of();
  List<QemuComplaint.Heard> complaints = List.of();

  private final Path socket;
  private volatile boolean stop;
  private volatile String end;
  private volatile String crash;
  private Thread thread;
  private int marks;
  private Setup booted;

  ScriptedGuest(Path socket) {
    this.socket = socket;
  }

  @Override
  public void start(long features) {
    offers.add(features);
    booted = packedSetup != null && (packedSetup.must() & ~features) == 0 ? packedSetup : setup;
    marks = 0;
    stop = false;
    end = null;
    crash = null;
    thread = Thread.ofPlatform().start(this::run);
  }

  @Override
  public boolean hasLargerQueues() {
    return largeSetup != null;
  }

  @Override
  public void startWithLargestQueues(long features) {
    setup = largeSetup;
    start(features);
  }

  private void run() {
    if (endsAtBoot) {
      end = "the machine has ended";
      return;
    }
    try (NetDriver driver = NetDriver.connect(new Subject(socket, 60_000, false), booted)) {
      try {
        driver.agree();
        driver.share();
        starts.accept(driver);
        driver.send(sends.apply(Packet.of(arp(-1, 1, address))));
        serve(driver);
      } catch (RuleViolation e) {
        crash = panic;
      } catch (NotApplicable e) {
        // The driver declines the offer.
      }
      while (!stop && end == null && !driver.link().endedNow()) {
        // A silent guest's machine stays connected.
      }
    }
  }

  private void serve(NetDriver driver) {
    while (!stop && end == null) {
      driver.happens(() -> stop || answer(driver) || end != null);
      if (driver.link().hungUp()) {
        return;
      }
    }
  }

  private boolean answer(NetDriver driver) {
    Arrival arrival = driver.receive();
    if (arrival == null) {
      return false;
    }
    byte[] frame = arrival.packet().frame();
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (endsAt.test(arrival.packet())) {
      end = "the machine has ended";
    } else if (in.getShort(12) == 0x0806 && in.getShort(20) == 1 && in.getInt(38) == address) {
      driver.send(sends.apply(Packet.of(arp(arrival.packet().source(), 2, in.getInt(28)))));
    } else if (in.getShort(12) == 0x0800 && frame[23] == 1 && 14 + in.getChar(16) <= frame.length) {
      byte[] reply = Arrays.copyOf(frame, 14 + in.getChar(16));
      ByteBuffer out = ByteBuffer.wrap(reply).put(frame, 6, 6).put(frame, 0, 6);
      out.putInt(26, in.getInt(30)).putInt(30, in.getInt(26)).putInt(34, 0);
      reply[reply.length - 1] ^= (byte) (damages.test(arrival.packet()) ? 1 : 0);
      out.putShort(36, (short) ~TestFrames.sum(reply, 34, reply.length, 0));
      driver.send(sends.apply(Packet.of(reply)));
    }
    return true;
  }

  private byte[] arp(long to, int operation, int target) {
    ByteBuffer out = ByteBuffer.allocate(60).putLong(0, to << 16).putLong(6, MAC << 16);
    out.putLong(12, 0x0806_0001_0800_0604L).putShort(20, (short) operation).putLong(22, MAC << 16);
    return out.putInt(28, address).putInt(38, target).array();
  }

  @Override
  public void stop() {
    stop = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public String end() {
    return end;
  }

  @Override
  public boolean refusedToStart() {
    return false;
  }

  @Override
  public void mark() {
    if (endsInSecondStep && ++marks == 2) {
      end = "the machine has ended";
    }
  }

  @Override
  public String crash() {
    return crash;
  }

  @Override
  public List<String> console() {
    return List.of("a line of the console");
  }

  @Override
  public List<Step> initialization(int start) {
    return steps;
  }

  @Override
  public List<QemuComplaint.Heard> takeComplaints() {
    List<QemuComplaint.Heard> taken = complaints;
    complaints = List.of();
    return taken;
  }

  @Override
  public boolean checksQueueEnable() {
    return !steps.isEmpty();
  }
}
