package braid.tck.rules;

import static braid.tck.driver.PageLog.PAGE;

import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.tck.clause.Clause;
import braid.tck.driver.Arrival;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.driver.PageLog;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;

/// Memory, its log and its translations, and the messages of a migration or a restart.
final class MemoryTests {
  private MemoryTests() {}

  @Clause({"SET_MEM_TABLE-1", "SET_MEM_TABLE-2", "Memory region description-1"})
  @AlsoPacked
  static void theSameMemoryMayBeGivenAgainWhileRingsRun(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      for (int i = 0; i < 5; i++) {
        ends.near().share();
        ends.alive();
      }
    }
  }

  @Clause({"GET_MAX_MEM_SLOTS-1", "ADD_MEM_REG-1", "REM_MEM_REG-1"})
  static void memoryMayComeAndGoRegionByRegion(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.connect(subject, setup.protocol(Bits.P_MEM_SLOTS))) {
      driver.agree();
      long slots = driver.link().get(Request.GET_MAX_MEM_SLOTS);
      RuleViolation.unless(slots >= 1, "room for a region", slots);
      if (slots == 1) {
        throw new NotApplicable("the back-end has room for only one region");
      }
      Fd file = driver.memory().files().getFirst();
      List<byte[]> regions = driver.memory().regions();
      for (byte[] region : regions) {
        driver.must(Request.ADD_MEM_REG, region, file);
      }
      driver.must(Request.REM_MEM_REG, regions.getLast());
      driver.must(Request.ADD_MEM_REG, regions.getLast(), file);
      driver.start();
      driver.send(Packet.of(new byte[1000]));
      driver.memory().useSecondRegion();
      driver.send(Packet.of(new byte[1000]));
      driver.sent();
      driver.must(Request.REM_MEM_REG, regions.getLast());
    }
  }

  @Clause({"Migration-1", "Migration-2", "Migration-3", "SET_LOG_BASE-1", "SET_VRING_ADDR-1"})
  static void writtenPagesAreLogged(Subject subject, Setup setup) {
    Setup logged = setup.must(Bits.LOG_ALL).protocol(Bits.P_LOG_SHMFD);
    try (Ends ends = Ends.join(subject, logged);
        PageLog log = new PageLog()) {
      NetDriver near = ends.near();
      log.start(near);
      Ring rx = near.rx(0);
      byte[] addresses = near.addresses(rx, 1);
      near.must(Request.SET_VRING_ADDR, addresses);
      near.accept(near.accepted());
      Arrival arrival = ends.delivers(ends.inward(500));
      long address = near.memory().guest(arrival.parts().getFirst().pieces().getFirst().offset());
      near.until("the buffer's page in the log", () -> log.marks(address / PAGE));
      long used = ByteBuffer.wrap(addresses).order(ByteOrder.LITTLE_ENDIAN).getLong(32);
      near.until("the used ring's page in the log", () -> log.marks(used / PAGE));
      int before = log.firstByteOfFile();
      RuleViolation.unless(before == 0, "nothing before the log's offset", before);
    }
  }

  /// The log is cleared before each buffer, as a migration does in each round.
  @Clause("Migration-1")
  @AlsoPacked
  @OnQueues({QueueKind.RECEIVE, QueueKind.CONTROL, QueueKind.SECOND_RECEIVE})
  static void writtenPagesOfEveryDescriptorAreLogged(QueueUnderTest queue) {
    queue
        .with(queue.setup().must(Bits.LOG_ALL).protocol(Bits.P_LOG_SHMFD))
        .test(traffic -> {
          try (PageLog log = new PageLog()) {
            NetDriver driver = traffic.driver();
            log.start(driver);
            traffic.layout(BufferLayout.chain(12, 700));
            traffic.observe(buffer -> awaitMarks(driver, log, buffer.used()));
            for (int i = 0; i < 32; i++) {
              log.clear();
              traffic.run(1);
            }
          }
        });
  }

  private static void awaitMarks(NetDriver driver, PageLog log, Used used) {
    for (long page : PageLog.pages(driver, used).toArray()) {
      driver.until("the page at 0x%x in the log".formatted(page * PAGE), () -> log.marks(page));
    }
  }

  @Clause({"Memory region description-1", "Memory access-1"})
  @AlsoPacked
  static void buffersMayLieInASecondRegionAtHighAddresses(QueueUnderTest queue) {
    queue.session("batch=4 memory=high");
  }

  @Clause("IOMMU support-1")
  @AlsoPacked
  static void translatedBuffersMaySpanPages(QueueUnderTest queue) {
    queue
        .with(queue.setup().must(Bits.ACCESS_PLATFORM).protocol(Bits.P_BACKEND_REQ).size(16))
        .test(traffic -> {
          traffic.layout(BufferLayout.chain(12));
          for (int i = 0; i < 48; i++) {
            traffic.run(1);
          }
        });
  }

  /// A migration is cancelled, and later the guest gets memory that the old log does not cover.
  @Clause({"Migration-1", "SET_MEM_TABLE-1"})
  static void aLogThatWasSwitchedOffDoesNotLimitMemory(Subject subject, Setup setup) {
    Setup logged = setup.must(Bits.LOG_ALL).protocol(Bits.P_LOG_SHMFD | Bits.P_MEM_SLOTS);
    try (Ends ends = Ends.join(subject, logged);
        MemFd log = MemFd.create("braid-tck-log", PageLog.BYTES);
        MemFd more = MemFd.create("braid-tck-more", PageLog.BYTES)) {
      NetDriver near = ends.near();
      near.must(
          Request.SET_LOG_BASE, new PayloadBytes().u64(PageLog.BYTES).u64(0).done(), log.fd());
      near.accept(near.accepted());
      ends.alive();
      near.accept(near.accepted() & ~Bits.LOG_ALL);
      long beyond = 2L * Byte.SIZE * PageLog.BYTES * PAGE;
      PayloadBytes region = new PayloadBytes().u64(0).u64(beyond).u64(PageLog.BYTES);
      near.must(Request.ADD_MEM_REG, region.u64(beyond).u64(0).done(), more.fd());
      ends.alive();
    }
  }

  @Clause({"IOMMU support-1", "IOTLB_MSG-1", "Back-end communication-1", "SET_BACKEND_REQ_FD-1"})
  static void translationsThatAreMissingAreAskedFor(Subject subject, Setup setup) {
    Setup translated = setup.must(Bits.ACCESS_PLATFORM).protocol(Bits.P_BACKEND_REQ);
    try (NetDriver driver = NetDriver.attach(subject, translated)) {
      for (int i = 0; i < 20; i++) {
        driver.send(Packet.of(new byte[1000]));
        driver.sent();
      }
      int misses = driver.channel().misses();
      RuleViolation.unless(misses > 0, "a question for a translation", misses);
      byte[] all = new PayloadBytes().u64(0).u64(-1L).u64(0).u64(3 << 8).done();
      driver.must(Request.IOTLB_MSG, all);
      driver.send(Packet.of(new byte[1000]));
      driver.sent();
      RuleViolation.unless(
          driver.channel().misses() > misses, "another one after all were taken back", misses);
    }
  }

  @Clause("IOMMU support-2")
  static void translationsAreAskedForAgainAfterAllRingsWereStopped(Subject subject, Setup setup) {
    translationsEnd(subject, setup, driver -> driver.rings().forEach(driver::stop));
  }

  @Clause("IOMMU support-3")
  static void translationsAreAskedForAgainAfterTheStatusWasSetToZero(Subject subject, Setup setup) {
    translationsEnd(subject, setup.protocol(Bits.P_STATUS), driver -> driver.status(0));
  }

  @Clause("IOMMU support-3")
  static void translationsAreAskedForAgainAfterResetDevice(Subject subject, Setup setup) {
    translationsEnd(
        subject,
        setup.protocol(Bits.P_RESET_DEVICE),
        driver -> driver.must(Request.RESET_DEVICE, new byte[0]));
  }

  /// A guest loads its driver again. The new transmit ring has the address of the old one, which
  /// may lead to another page by now, so a device that uses it without asking uses a stale
  /// translation.
  private static void translationsEnd(Subject subject, Setup setup, Consumer<NetDriver> stop) {
    Setup translated = setup.must(Bits.ACCESS_PLATFORM).protocol(Bits.P_BACKEND_REQ);
    try (NetDriver driver = NetDriver.attach(subject, translated)) {
      driver.send(Packet.of(new byte[100]));
      driver.sent();
      byte[] addresses = driver.addresses(driver.tx(0), 0);
      long descriptors = ByteBuffer.wrap(addresses).order(ByteOrder.LITTLE_ENDIAN).getLong(8);
      stop.accept(driver);
      driver.channel().forgetAnswers();
      driver.again();
      driver.send(Packet.of(new byte[100]));
      driver.sent();
      RuleViolation.unless(
          driver.channel().answered(descriptors),
          "a new request for the ring's translation",
          "that the old translation was used");
    }
  }

  @Clause({"GET_INFLIGHT_FD-1", "SET_INFLIGHT_FD-1", "Inflight I/O tracking-1", "SET_VRING_BASE-1"})
  @AlsoPacked
  static void aNewConnectionGoesOnWithTheBuffersOfTheLast(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.protocol(Bits.P_INFLIGHT))) {
      NetDriver near = ends.near();
      if (subject.far() == null) {
        throw new NotApplicable("the far end would go, too");
      }
      for (int i = 0; i < 3; i++) {
        ends.alive();
        near.reconnect();
        ends.open();
      }
      ends.alive();
    }
  }

  @Clause("SEND_RARP-1")
  static void anAnnouncementLeavesAsABroadcast(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.protocol(Bits.P_RARP))) {
      NetDriver near = ends.near();
      if (Ends.echoes(subject)) {
        throw new NotApplicable("an echo takes no announcements");
      }
      byte[] mac = new byte[8];
      for (int i = 0; i < 6; i++) {
        mac[i] = (byte) (near.mac() >>> (40 - 8 * i));
      }
      near.must(Request.SEND_RARP, mac);
      Packet packet = ends.leaves();
      RuleViolation.unless(
          packet.destination() == TestFrames.BROADCAST
              && packet.frame()[12] == (byte) 0x80
              && packet.frame()[13] == 0x35,
          "a broadcast of type 0x8035",
          packet);
    }
  }

  @Clause({"NET_SET_MTU-1", "NET_SET_MTU-2"})
  static void anMtuIsTakenOrRefused(Subject subject, Setup setup) {
    Setup mtu = setup.must(Bits.MTU).protocol(Bits.P_MTU);
    try (NetDriver driver = NetDriver.connect(subject, mtu)) {
      driver.agree();
      driver.must(Request.NET_SET_MTU, new PayloadBytes().u64(1280).done());
      Outcome outcome =
          driver.link().askInvalid(Request.NET_SET_MTU, new PayloadBytes().u64(20).done());
      RuleViolation.unless(
          outcome == Outcome.REFUSED || outcome == Outcome.ENDED, "an MTU of 20 refused", outcome);
    }
  }
}
