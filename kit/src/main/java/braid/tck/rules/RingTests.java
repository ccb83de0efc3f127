package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.NetDriver.Ring;
import braid.tck.driver.Setup;
import braid.tck.driver.Virtqueue.Piece;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.Broken;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import braid.tck.wire.Packet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// What a device does with descriptors and buffers: both kinds of ring.
final class RingTests {
  private static final int ROUNDS = 3;

  /// What should not happen gets so much time to happen.
  private static final long LATE_NANOS = 20_000_000;

  private RingTests() {}

  /// Puts bytes into pieces of these lengths, the rest into a last one.
  static List<Piece> cut(NetDriver driver, byte[] bytes, int... lengths) {
    List<Piece> pieces = new ArrayList<>();
    int at = 0;
    for (int i = 0; i <= lengths.length; i++) {
      int length = i < lengths.length ? lengths[i] : bytes.length - at;
      long offset = driver.memory().take(length);
      driver.memory().write(offset, Arrays.copyOfRange(bytes, at, at + length));
      pieces.add(new Piece(offset, length, false));
      at += length;
    }
    return pieces;
  }

  /// Offers one buffer, notifies the device and waits until it is back.
  static Used use(
      NetDriver driver, Ring ring, List<Piece> direct, List<Piece> indirect, int flags) {
    ring.queue().offer(direct, indirect, flags);
    ring.queue().publish();
    ring.signal();
    return driver.await("a used buffer", ring.queue()::take);
  }

  private static void sendCut(Ends ends, int... lengths) {
    byte[] frame = ends.outward(400);
    List<Piece> pieces = cut(ends.near(), Packet.of(frame).bytes(), lengths);
    use(ends.near(), ends.near().tx(0), pieces, List.of(), 0);
    ends.passes(frame);
  }

  @Clause(
      split = {"2.7.4.1-1"},
      packed = {"2.8.5-1"})
  static void aSentFrameMayLieInAnyPieces(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      sendCut(ends);
      sendCut(ends, 12);
      sendCut(ends, 1, 11);
      sendCut(ends, 5, 20, 1, 1, 100);
      sendCut(ends, 12, 14, 20, 8);
      sendCut(ends, 26, 300);
    }
  }

  @Clause(
      split = {"2.7.4.1-1"},
      packed = {"2.8.5-1"})
  static void aReceiveBufferMayLieInAnyPieces(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      NetDriver near = ends.near();
      Ring rx = near.rx(0);
      near.stop(rx);
      Ring again = near.remake(0, setup.size());
      for (int i = 0; i < 8; i++) {
        List<Piece> pieces = new ArrayList<>();
        for (int length : new int[] {i + 1, 13, 1, 90, 2000}) {
          pieces.add(new Piece(near.memory().take(length), length, true));
        }
        again.queue().offer(pieces);
      }
      again.queue().publish();
      near.tell(again);
      near.enable(again, true);
      again.signal();
      ends.open();
      for (int i = 0; i < ROUNDS; i++) {
        ends.delivers(ends.inward(700 + i));
      }
    }
  }

  @Clause(
      split = {"2.7.5.1-1"},
      packed = {"2.8.15-1"})
  static void aBufferToReadIsNotWritten(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      byte[] bytes = Packet.of(new byte[300]).bytes();
      Arrays.fill(bytes, Packet.HEADER, bytes.length, (byte) 0xff);
      List<Piece> pieces = cut(driver, bytes, 12, 100);
      Used used = use(driver, driver.tx(0), pieces, List.of(), 0);
      Broken.unless(used.written() <= 0, "a used length of 0", used.written());
      byte[] after = new byte[0];
      for (Piece piece : pieces) {
        byte[] part = driver.memory().read(piece.offset(), piece.length());
        int length = after.length;
        after = Arrays.copyOf(after, length + part.length);
        System.arraycopy(part, 0, after, length, part.length);
      }
      Broken.unless(
          Arrays.equals(bytes, after), "the buffer as it was", Hex.difference(bytes, after));
    }
  }

  @Clause(split = {"2.7.5.1-3"})
  static void descriptorsAndAvailableRingAreNotWritten(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      Ring tx = driver.tx(0);
      for (int i = 0; i < ROUNDS; i++) {
        tx.queue().offer(cut(driver, Packet.of(new byte[60 + i]).bytes(), 12));
      }
      tx.queue().publish();
      byte[] before = tx.queue().own();
      tx.signal();
      driver.sent();
      byte[] after = tx.queue().own();
      Broken.unless(
          Arrays.equals(before, after),
          "the driver's part as it was",
          Hex.difference(before, after));
    }
  }

  @Clause(packed = {"2.8.10-1"})
  static void theDriverAreaIsNotWritten(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      byte[] before = driver.tx(0).queue().own();
      // A device turns to that area after it has used a buffer; by the second it has done so once.
      for (int i = 0; i < 2; i++) {
        driver.send(Packet.of(new byte[60]));
        driver.sent();
      }
      byte[] after = driver.tx(0).queue().own();
      Broken.unless(
          Arrays.equals(before, after), "the driver area as it was", Hex.difference(before, after));
    }
  }

  @Clause(
      split = {"2.7.8-1", "2.7.8-2"},
      packed = {"2.8.1-1", "2.8.22-1"})
  static void eachBufferComesBackOnceThroughManyRounds(Subject subject, Setup setup) {
    Setup small = setup.size(8);
    try (NetDriver driver = NetDriver.attach(subject, small)) {
      Ring tx = driver.tx(0);
      for (int round = 0; round < 50; round++) {
        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < 1 + round % 4; i++) {
          byte[] bytes = Packet.of(new byte[60]).bytes();
          ids.add(tx.queue().offer(round % 2 == 0 ? cut(driver, bytes) : cut(driver, bytes, 12)));
        }
        tx.queue().publish();
        tx.signal();
        driver.until(
            "round " + round + " of a ring of 8",
            () -> {
              Used used = tx.queue().take();
              if (used != null) {
                Broken.unless(ids.remove(used.id()), "each buffer once", "again " + used.id());
              }
              return ids.isEmpty();
            });
      }
      Broken.unless(tx.queue().take() == null, "nothing more", "another used buffer");
    }
  }

  @Clause(
      split = {"2.7.5.3.2-1"},
      packed = {"2.8.7-1"})
  static void theWriteFlagOfATablesDescriptorIsIgnored(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.must(Bits.INDIRECT))) {
      byte[] frame = ends.outward(222);
      List<Piece> pieces = cut(ends.near(), Packet.of(frame).bytes(), 12);
      use(ends.near(), ends.near().tx(0), List.of(), pieces, 2);
      ends.passes(frame);
    }
  }

  @Clause(packed = {"2.8.15-3", "2.8.15-4"})
  static void aDescriptorIsUsedWhenItIsAvailableAndThenLeftAlone(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup)) {
      Ring tx = driver.tx(0);
      tx.queue().offer(cut(driver, Packet.of(new byte[60]).bytes(), 12));
      tx.signal(); // the first of the two descriptors has no flags yet
      LockSupport.parkNanos(LATE_NANOS);
      Broken.unless(tx.queue().take() == null, "nothing before it is available", "a used buffer");
      tx.queue().publish();
      tx.signal();
      driver.sent();
      byte[] before = driver.memory().read(tx.queue().where(), 32);
      driver.send(Packet.of(new byte[60]));
      driver.sent();
      byte[] after = driver.memory().read(tx.queue().where(), 32);
      Broken.unless(
          Arrays.equals(before, after),
          "used descriptors as they were",
          Hex.difference(before, after));
    }
  }

  @Clause(split = {"2.7.5.3.2-2"})
  static void aTableMayFollowOrdinaryDescriptors(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.must(Bits.INDIRECT))) {
      byte[] frame = ends.outward(333);
      List<Piece> pieces = cut(ends.near(), Packet.of(frame).bytes(), 12, 50, 60);
      use(ends.near(), ends.near().tx(0), pieces.subList(0, 2), pieces.subList(2, 4), 0);
      ends.passes(frame);
    }
  }

  @Clause(
      split = {"2.7.5.3-1"},
      packed = {"2.8.7-2"})
  static void aFrameMayLieInATable(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup.must(Bits.INDIRECT))) {
      byte[] frame = ends.outward(1000);
      List<Piece> pieces = cut(ends.near(), Packet.of(frame).bytes(), 6, 6, 100, 200, 300);
      use(ends.near(), ends.near().tx(0), List.of(), pieces, 0);
      ends.passes(frame);
    }
  }

  @Clause(
      split = {"2.7.8.2-2"},
      packed = {"2.8.4-1"})
  static void whatTheUsedLengthCoversIsWritten(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      for (int bytes : new int[] {60, 61, 500, 1514}) {
        byte[] frame = ends.inward(bytes);
        long written = ends.delivers(frame).parts().getFirst().written();
        Broken.unless(
            written == bytes + Packet.HEADER, (bytes + Packet.HEADER) + " bytes used", written);
      }
    }
  }

  @Clause(
      value = "6.2-4",
      split = {"2.7.9-1"},
      packed = {"2.8.8-1"})
  static void withInOrderBuffersComeBackInOrder(Subject subject, Setup setup) {
    try (NetDriver driver = NetDriver.attach(subject, setup.must(Bits.IN_ORDER))) {
      Ring tx = driver.tx(0);
      for (int round = 0; round < 10; round++) {
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
          ids.add(tx.queue().offer(cut(driver, Packet.of(new byte[60 + 40 * i]).bytes())));
        }
        tx.queue().publish();
        tx.signal();
        driver.until(
            "buffers in order",
            () -> {
              Used used = tx.queue().take();
              if (used != null) {
                int first = ids.removeFirst();
                Broken.unless(used.id() == first, "buffer " + first, "buffer " + used.id());
              }
              return ids.isEmpty();
            });
      }
    }
  }

  @Clause(packed = {"2.8.12-1", "2.8.18-1"})
  static void framesLeaveInTheOrderOfTheRing(Subject subject, Setup setup) {
    inOrderOfTheRing(subject, setup);
  }

  @Clause(split = {"2.7.6-1"})
  static void framesLeaveInTheOrderOfTheAvailableRing(Subject subject, Setup setup) {
    inOrderOfTheRing(subject, setup);
  }

  private static void inOrderOfTheRing(Subject subject, Setup setup) {
    try (Ends ends = Ends.join(subject, setup)) {
      Ring tx = ends.near().tx(0);
      List<byte[]> frames = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        byte[] frame = ends.outward(100 + 10 * i);
        frames.add(frame);
        tx.queue().offer(cut(ends.near(), Packet.of(frame).bytes(), 12));
      }
      tx.queue().publish();
      tx.signal();
      frames.forEach(ends::passes);
    }
  }
}
