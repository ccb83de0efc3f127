package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Arrival;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.TestFrames;
import java.util.Arrays;

/// The control queue (VIRTIO 5.1.6.5).
final class ControlTests {
  private static final int RX = 0;
  private static final int PROMISC = 0;
  private static final int ALLMULTI = 1;
  private static final int ALLUNI = 2;
  private static final int NOMULTI = 3;
  private static final int NOUNI = 4;
  private static final int NOBCAST = 5;
  private static final int MAC = 1;
  private static final int VLAN = 2;
  private static final int ANNOUNCE = 3;
  private static final int MQ = 4;
  static final int GUEST_OFFLOADS = 5;
  private static final int COALESCING = 6;
  private static final byte[] ON = {1};
  private static final byte[] OFF = {0};
  private static final long GROUP = 0x0100_5e01_0203L;
  private static final long STRANGER = 0x0200_0000_7777L;

  private ControlTests() {}

  static Setup control(long features) {
    // Without these a device cannot know the driver's address, and lets all in.
    long address = Bits.MAC | Bits.CTRL_MAC_ADDR;
    return Setup.SPLIT.must(Bits.CTRL_VQ | features).may(address).protocol(Bits.P_CONFIG);
  }

  static void order(NetDriver driver, int kind, int command, byte... data) {
    int answer = driver.control(kind, command, data);
    RuleViolation.unless(
        answer == 0, "order " + kind + "/" + command + " done", "answer " + answer);
  }

  private static byte[] table(long... groups) {
    PayloadBytes table = new PayloadBytes().u32(0).u32(groups.length);
    for (long mac : groups) {
      table.raw(mac(mac));
    }
    return table.done();
  }

  private static byte[] mac(long mac) {
    byte[] bytes = new byte[6];
    for (int i = 0; i < 6; i++) {
      bytes[i] = (byte) (mac >>> (40 - 8 * i));
    }
    return bytes;
  }

  private static Packet to(Ends ends, long mac) {
    return Packet.of(TestFrames.plain(mac, ends.far().mac(), 100, ends.seed()));
  }

  private static void gets(Ends ends, long mac) {
    Packet sent = to(ends, mac);
    ends.far().send(sent);
    Packet came = ends.arrives().packet();
    RuleViolation.unless(Arrays.equals(sent.frame(), came.frame()), "the frame to " + mac, came);
    ends.far().sent();
  }

  /// A switch need not bring frames for others as far as the device. A driver without a filter
  /// shows whether it does.
  private static void requireFramesForOthers(Subject subject) {
    try (Ends ends = Ends.join(subject, control(0).without(Bits.MAC | Bits.CTRL_MAC_ADDR))) {
      ends.far().send(to(ends, STRANGER));
      if (ends.flushInward().isEmpty()) {
        throw new NotApplicable("the network brings no frames for others");
      }
    }
  }

  private static void doesNotGet(Ends ends, long mac, long marker) {
    ends.keepsOut(to(ends, mac), to(ends, marker), came -> came.destination() == mac);
  }

  @Clause("5.1.6.5-2")
  static void anUnknownOrderIsRefused(Subject subject) {
    try (NetDriver driver = NetDriver.attach(subject, control(0))) {
      int answer = driver.control(200, 1, ON);
      RuleViolation.unless(answer == 1, "answer 1", answer);
      RuleViolation.unless(driver.control(RX, 99, ON) == 1, "answer 1 to an unknown command", 0);
    }
  }

  @Clause({"5.1.6.5-1", "5.1.6.5.1.1-1", "5.1.6.5.1.1-2", "5.1.6.5.2.1-4"})
  static void framesToOthersComeOnlyInPromiscuousMode(Subject subject) {
    requireFramesForOthers(subject);
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_RX))) {
      long own = ends.near().mac();
      order(ends.near(), RX, PROMISC, OFF);
      doesNotGet(ends, STRANGER, own);
      order(ends.near(), RX, PROMISC, ON);
      gets(ends, STRANGER);
      order(ends.near(), RX, PROMISC, OFF);
      doesNotGet(ends, STRANGER, own);
    }
  }

  @Clause({"5.1.6.5.1.1-3", "5.1.6.5.2.1-1", "5.1.6.5.2.1-2"})
  static void groupsComeWhenTheyAreInTheTableOrAllAreWanted(Subject subject) {
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_RX))) {
      long own = ends.near().mac();
      order(ends.near(), RX, PROMISC, OFF);
      doesNotGet(ends, GROUP, own);
      order(ends.near(), MAC, 0, table(GROUP));
      gets(ends, GROUP);
      order(ends.near(), MAC, 0, table());
      doesNotGet(ends, GROUP, own);
      order(ends.near(), RX, ALLMULTI, ON);
      gets(ends, GROUP);
    }
  }

  @Clause({"5.1.6.5.1.1-4", "5.1.6.5.1.1-5", "5.1.6.5.1.1-6", "5.1.6.5.1.1-8"})
  static void moreModesLetInAndKeepOut(Subject subject) {
    requireFramesForOthers(subject);
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_RX | Bits.CTRL_RX_EXTRA))) {
      NetDriver near = ends.near();
      long own = near.mac();
      order(near, RX, PROMISC, OFF);
      order(near, RX, ALLUNI, ON);
      gets(ends, STRANGER);
      order(near, RX, ALLUNI, OFF);
      order(near, RX, ALLMULTI, ON);
      gets(ends, GROUP);
      order(near, RX, NOMULTI, ON);
      doesNotGet(ends, GROUP, own);
      order(near, RX, NOBCAST, ON);
      doesNotGet(ends, TestFrames.BROADCAST, own);
      order(near, RX, NOBCAST, OFF);
      gets(ends, TestFrames.BROADCAST);
    }
  }

  @Clause("5.1.6.5.1.1-7")
  static void unicastIsKeptOutWhenItIsNotWanted(Subject subject) {
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_RX | Bits.CTRL_RX_EXTRA))) {
      order(ends.near(), RX, PROMISC, OFF);
      order(ends.near(), RX, NOUNI, ON);
      doesNotGet(ends, ends.near().mac(), TestFrames.BROADCAST);
    }
  }

  @Clause("5.1.6.5.2.1-3")
  static void aNewAddressIsInConfigurationAtOnce(Subject subject) {
    try (NetDriver driver = NetDriver.attach(subject, control(Bits.CTRL_MAC_ADDR | Bits.MAC))) {
      byte[] next = mac(driver.mac() ^ 0x30);
      if (driver.control(MAC, 1, next) != 0) {
        throw new NotApplicable("the device lets its driver have no other address");
      }
      byte[] shown = driver.config(0, 6);
      RuleViolation.unless(
          Arrays.equals(next, shown), Arrays.toString(next), Arrays.toString(shown));
    }
  }

  private static Packet tagged(Ends ends, int vlan) {
    long to = ends.near().mac();
    return Packet.of(TestFrames.tagged(to, ends.far().mac(), 100, ends.seed(), vlan));
  }

  @Clause("5.1.6.5.3.1-1")
  static void withoutAFilterTaggedFramesPass(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.without(Bits.CTRL_VLAN))) {
      Packet frame = tagged(ends, 7);
      Packet came = ends.deliver(frame).packet();
      RuleViolation.unless(Arrays.equals(frame.frame(), came.frame()), "the tagged frame", came);
    }
  }

  @Clause({"5.1.6.5.3.1-2", "5.1.6.5.3.1-3"})
  static void withAFilterOnlyItsVlansPass(Subject subject) {
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_VLAN))) {
      order(ends.near(), VLAN, 0, (byte) 7, (byte) 0);
      Packet marker = to(ends, ends.near().mac());
      ends.keepsOut(tagged(ends, 8), marker, came -> came.frame()[12] == (byte) 0x81);
      Packet frame = tagged(ends, 7);
      Packet came = ends.deliver(frame).packet();
      RuleViolation.unless(Arrays.equals(frame.frame(), came.frame()), "the frame of VLAN 7", came);
      order(ends.near(), VLAN, 0, (byte) 0xfe, (byte) 0x0f);
      order(ends.near(), VLAN, 1, (byte) 7, (byte) 0);
      // VLAN 4094 with priority 5, which is no part of the number.
      ends.keepsOut(tagged(ends, 7), tagged(ends, 0xaffe), _ -> true);
    }
  }

  @Clause("5.1.6.5-1")
  static void anAnnouncementCanBeAcknowledged(Subject subject) {
    long features = Bits.GUEST_ANNOUNCE | Bits.STATUS;
    try (NetDriver driver = NetDriver.attach(subject, control(features))) {
      order(driver, ANNOUNCE, 0);
      int status = driver.config(6, 2)[0];
      RuleViolation.unless((status & 2) == 0, "no ANNOUNCE in status", status);
    }
  }

  private static Setup pairs() {
    return control(Bits.MQ).pairs(2);
  }

  /// Returns whether a frame came by the last of the pairs.
  private static boolean spread(Ends ends, int pairs) {
    boolean last = false;
    for (int flow = 0; flow < 32; flow++) {
      long to = ends.near().mac();
      byte[] frame = TestFrames.tcp(to, ends.far().mac(), 100, ends.seed(), flow);
      Arrival arrival = ends.deliver(Packet.of(frame));
      RuleViolation.unless(arrival.pair() < pairs, "one of " + pairs + " queues", arrival.pair());
      last |= arrival.pair() == pairs - 1;
    }
    return last;
  }

  @Clause({"5.1.6.5.6.2-1", "5.1.6.5.6.2-2"})
  static void framesComeByTheQueuesThatWereOrdered(Subject subject) {
    try (Ends ends = Ends.join(subject, pairs().ordered(1))) {
      spread(ends, 1);
      order(ends.near(), MQ, 0, (byte) 2, (byte) 0);
      if (!spread(ends, 2)) {
        throw new NotApplicable("the device steers no flow to the second queue");
      }
      order(ends.near(), MQ, 0, (byte) 1, (byte) 0);
      spread(ends, 1);
    }
  }

  /// hash_types u32 | mask u16 | unclassified u16 | table u16[mask + 1] | max_tx_vq u16 | key
  /// length u8 | key.
  private static byte[] scaling(int hashTypes, int classified, int other) {
    PayloadBytes config = new PayloadBytes().u32(hashTypes).u16(1).u16(other);
    config.u16(classified).u16(classified).u16(2).raw(new byte[] {40});
    byte[] key = new byte[40];
    Arrays.fill(key, (byte) 0x6d);
    return config.raw(key).done();
  }

  @Clause({"5.1.6.5.7.3-1", "5.1.6.5.7.3-2"})
  static void scalingSendsFramesToTheQueuesOfItsTable(Subject subject) {
    try (Ends ends = Ends.join(subject, pairs().must(Bits.RSS))) {
      // A driver must not ask for a hash type that the device lacks.
      int hashTypes = ends.near().config(20, 4)[0] & 0x3f;
      if ((hashTypes & 3) == 0) {
        throw new NotApplicable("not offered: the hash type IPv4 or TCPv4");
      }
      for (int queue = 0; queue < 2; queue++) {
        order(ends.near(), MQ, 1, scaling(hashTypes, queue, 1 - queue));
        long to = ends.near().mac();
        byte[] frame = TestFrames.tcp(to, ends.far().mac(), 100, ends.seed(), queue);
        int pair = ends.deliver(Packet.of(frame)).pair();
        RuleViolation.unless(pair == queue, "TCP by queue " + queue, pair);
        pair = ends.delivers(ends.inward(100)).pair();
        RuleViolation.unless(pair == 1 - queue, "others by queue " + (1 - queue), pair);
      }
    }
  }

  private static byte[] coalescing(int queue) {
    return new PayloadBytes().u16(queue).u16(0x5555).u32(8).u32(50).done();
  }

  @Clause({"5.1.6.5.9.6-1", "5.1.6.5.9.6-4"})
  static void coalescingIsSetAndToldQueueByQueue(Subject subject) {
    try (NetDriver driver = NetDriver.attach(subject, control(Bits.VQ_NOTF_COAL))) {
      order(driver, COALESCING, 2, coalescing(0));
      RuleViolation.unless(
          driver.control(COALESCING, 2, coalescing(77)) == 1, "queue 77 refused", "answer 0");
    }
  }

  @Clause("5.1.6.5.9.6-6")
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE})
  static void coalescingDoesNotNotifyADriverThatDoesNotWantIt(QueueUnderTest queue) {
    queue
        .with(control(Bits.NOTF_COAL))
        .test(traffic -> {
          coalesce(traffic.driver(), 1, 10);
          CallTests.staysSilent(traffic, () -> traffic.queue().calls(false));
        });
  }

  @Clause("2.7.7.2-3")
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE})
  static void coalescingNotifiesWhenItsTimeIsOver(QueueUnderTest queue) {
    queue
        .with(control(Bits.NOTF_COAL))
        .test(traffic -> {
          coalesce(traffic.driver(), 32, 1000);
          for (int i = 0; i < 5; i++) {
            traffic.runNotified(1 + i);
          }
        });
  }

  private static void coalesce(NetDriver driver, int frames, int micros) {
    byte[] limits = new PayloadBytes().u32(frames).u32(micros).done();
    order(driver, COALESCING, 0, limits);
    order(driver, COALESCING, 1, limits);
  }

  @Clause("5.1.6.5.9.6-7")
  static void coalescingIsOffAtFirst(Subject subject) {
    try (NetDriver driver = NetDriver.attach(subject, control(Bits.VQ_NOTF_COAL))) {
      for (int queue = 0; queue < 2; queue++) {
        byte[] answer = driver.query(COALESCING, 3, new PayloadBytes().u32(queue).done(), 8);
        RuleViolation.unless(
            Arrays.equals(answer, new byte[answer.length]),
            "OK and two limits of 0",
            Hex.of(answer, answer.length));
      }
    }
  }

  @Clause({"5.1.6.5.2.1-2", "5.1.6.5.2.1-4"})
  static void unicastComesWhenItIsInTheTable(Subject subject) {
    requireFramesForOthers(subject);
    try (Ends ends = Ends.join(subject, control(Bits.CTRL_RX))) {
      order(ends.near(), RX, PROMISC, OFF);
      PayloadBytes tables = new PayloadBytes().u32(2).raw(mac(STRANGER + 1)).raw(mac(STRANGER));
      order(ends.near(), MAC, 0, tables.u32(1).raw(mac(GROUP)).done());
      gets(ends, STRANGER);
      gets(ends, GROUP);
      doesNotGet(ends, STRANGER + 2, ends.near().mac());
    }
  }
}
