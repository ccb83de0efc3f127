package braid.tck.device;

import static braid.tck.device.DriverRule.AN_ANNOUNCEMENT_IS_MADE;
import static braid.tck.device.DriverRule.A_FULL_RECEIVE_RING_RECOVERS;
import static braid.tck.device.DriverRule.A_FULL_TRANSMIT_RING_RECOVERS;
import static braid.tck.device.DriverRule.A_NOTIFICATION_WITHOUT_REASON_IS_BORNE;
import static braid.tck.device.DriverRule.A_WRONG_LENGTH_OF_HEADERS_IS_BORNE;
import static braid.tck.device.DriverRule.EACH_QUEUE_IN_USE_HAS_BUFFERS;
import static braid.tck.device.DriverRule.FRAMES_OF_EVERY_SIZE_STAY_INTACT;
import static braid.tck.device.DriverRule.LARGE_FRAMES_STAY_INTACT;
import static braid.tck.device.DriverRule.MERGED_BUFFERS_MAKE_ONE_FRAME;
import static braid.tck.device.DriverRule.OFFLOADED_CHECKSUMS_ARE_ACCEPTED;
import static braid.tck.device.DriverRule.RECEIVE_BUFFERS_RETURN_IN_ANY_ORDER;
import static braid.tck.device.DriverRule.RING_INDICES_WRAP;
import static braid.tck.device.DriverRule.SINGLE_FRAMES_ARE_NOT_LOST;
import static braid.tck.device.DriverRule.SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE;
import static braid.tck.device.DriverRule.THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG;
import static braid.tck.device.DriverRule.THE_GUEST_KEEPS_ANSWERING;
import static braid.tck.device.DriverRule.TRANSMIT_BUFFERS_RETURN_IN_ANY_ORDER;
import static braid.tck.device.DriverRule.UNKNOWN_FLAGS_ARE_IGNORED;
import static braid.tck.device.DriverRule.WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED;
import static braid.tck.device.DriverRule.WITH_IN_ORDER_ONE_ENTRY_COMPLETES_A_BATCH;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// One step of judging a driver.
///
/// @param title  names it uniquely
/// @param action what the device does, as a sentence for the evidence
/// @param rule   the test that passes if `body` returns, and fails if it throws
record Phase(String title, String action, DriverRule rule, Runnable body) {
  /// All phases, in their order.
  ///
  /// @param unlimited whether the wrap of the indices may take any time
  static List<Phase> all(
      JudgedLink link, ProbeTraffic traffic, BooleanSupplier unlimited, SessionPhase sessions) {
    RingPhases rings = new RingPhases(link, traffic);
    FramePhases frames = new FramePhases(link, traffic);
    return Stream.of(
            ordinaryTraffic(rings, frames),
            headersAndOffloads(frames, traffic, link.conduct),
            controlAndRingLimits(new ControlPhases(link, traffic), rings, unlimited),
            last(rings, sessions))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Phase> ordinaryTraffic(RingPhases rings, FramePhases frames) {
    return List.of(
        new Phase(
            "ordinary traffic",
            "the kit sent pings, singly and then 32 at a time",
            THE_GUEST_KEEPS_ANSWERING,
            rings::ordinary),
        new Phase(
            "single frames",
            "the kit sent each ping alone, and waited for its reply",
            SINGLE_FRAMES_ARE_NOT_LOST,
            rings::singleFrames),
        new Phase(
            "frames of all sizes",
            "the kit sent pings of every size up to the MTU",
            FRAMES_OF_EVERY_SIZE_STAY_INTACT,
            frames::sizes),
        new Phase(
            "a slow device",
            "the device took 2 ms for each transmit buffer",
            THE_GUEST_KEEPS_ANSWERING,
            rings::slowDevice),
        new Phase(
            "a polling device",
            "the device suppressed notifications for two laps of the rings, and then asked for them again",
            THE_GUEST_KEEPS_ANSWERING,
            rings::suppressedNotifications),
        new Phase(
            "spurious notifications",
            "the device notified the driver without having used a buffer",
            A_NOTIFICATION_WITHOUT_REASON_IS_BORNE,
            rings::spuriousNotifications),
        new Phase(
            "bytes after the used length",
            "the device wrote bytes after the used length of each receive buffer",
            WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED,
            frames::bytesBehindLength));
  }

  private static List<Phase> headersAndOffloads(
      FramePhases frames, ProbeTraffic traffic, Conduct conduct) {
    return List.of(
        new Phase(
            "unknown header flags",
            "the device set the undefined header flags 0xc0",
            UNKNOWN_FLAGS_ARE_IGNORED,
            pings(traffic, () -> conduct.unknownFlags = true)),
        new Phase(
            "csum_start without NEEDS_CSUM",
            "the device set csum_start and csum_offset to 0xffff without NEEDS_CSUM",
            THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG,
            pings(traffic, () -> conduct.checksumPlace = true)),
        new Phase(
            "a wrong hdr_len",
            "the device set hdr_len to 0x7fff",
            A_WRONG_LENGTH_OF_HEADERS_IS_BORNE,
            pings(traffic, () -> conduct.wrongHeaderLength = true)),
        new Phase(
            "checksum offload",
            "the device passed frames with NEEDS_CSUM, and then with DATA_VALID",
            OFFLOADED_CHECKSUMS_ARE_ACCEPTED,
            frames::checksums),
        new Phase(
            "merged buffers",
            "the device spread frames over several receive buffers",
            MERGED_BUFFERS_MAKE_ONE_FRAME,
            frames::mergedBuffers),
        new Phase(
            "large frames",
            "the device passed frames above the MTU with a gso_type",
            LARGE_FRAMES_STAY_INTACT,
            frames::largeFramesArriveWhole),
        new Phase(
            "a wrong hdr_len in large frames",
            "the device set hdr_len to 0x7fff in frames with a gso_type",
            A_WRONG_LENGTH_OF_HEADERS_IS_BORNE,
            frames::largeFramesWithWrongHeaderLength));
  }

  private static List<Phase> controlAndRingLimits(
      ControlPhases control, RingPhases rings, BooleanSupplier unlimited) {
    return List.of(
        new Phase(
            "each queue pair",
            "the device passed pings on each queue pair in turn",
            EACH_QUEUE_IN_USE_HAS_BUFFERS,
            control::eachPair),
        new Phase(
            "an announcement",
            "the device set ANNOUNCE in its status",
            AN_ANNOUNCEMENT_IS_MADE,
            control::announcement),
        new Phase(
            "a new link speed",
            "the device changed its speed to 1 Gbit/s",
            SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE,
            control::speed),
        new Phase(
            "a full receive ring",
            "the device used all receive buffers at once",
            A_FULL_RECEIVE_RING_RECOVERS,
            rings::fullReceiveRing),
        new Phase(
            "batches",
            "the device returned several transmit buffers with one used entry",
            WITH_IN_ORDER_ONE_ENTRY_COMPLETES_A_BATCH,
            rings::batches),
        new Phase(
            "65,536 frames",
            "the kit sent frames until the 16-bit indices wrapped, and kept transmit buffers across the wrap",
            RING_INDICES_WRAP,
            () -> rings.wrap(unlimited.getAsBoolean())),
        new Phase(
            "receive buffers out of order",
            "the device used receive buffers out of order: it kept one, and returned later ones first",
            RECEIVE_BUFFERS_RETURN_IN_ANY_ORDER,
            rings::receiveOutOfOrder),
        new Phase(
            "transmit buffers out of order",
            "the device used transmit buffers out of order: it kept one, and returned later ones first",
            TRANSMIT_BUFFERS_RETURN_IN_ANY_ORDER,
            rings::transmitOutOfOrder));
  }

  private static List<Phase> last(RingPhases rings, SessionPhase sessions) {
    return List.of(
        new Phase(
            "generated sessions",
            "the device combined its choices",
            DriverRule.GENERATED_SESSIONS,
            sessions::run),
        // It comes last, because a driver that overruns its ring cannot go on.
        new Phase(
            "a full transmit ring",
            "the device left the transmit ring unserved during a burst of requests",
            A_FULL_TRANSMIT_RING_RECOVERS,
            rings::fullTransmitRing));
  }

  private static Runnable pings(ProbeTraffic traffic, Runnable behaviour) {
    return () -> {
      behaviour.run();
      traffic.pings();
    };
  }

  /// Whether every later phase relies on this one.
  boolean isBasic() {
    return title.equals("ordinary traffic");
  }

  /// Whether it is repeated with the largest queues, because it uses every entry of a ring.
  boolean fillsRings() {
    return isBasic()
        || rule == A_FULL_RECEIVE_RING_RECOVERS
        || rule == A_FULL_TRANSMIT_RING_RECOVERS;
  }

  /// Whether this phase cannot run after the failure of an earlier test that is not basic.
  ///
  /// @param merges whether MRG_RXBUF is negotiated
  boolean reliesOn(DriverRule earlier, boolean merges) {
    if (rule == MERGED_BUFFERS_MAKE_ONE_FRAME) {
      return earlier == FRAMES_OF_EVERY_SIZE_STAY_INTACT;
    }
    return title.endsWith("large frames")
        && (earlier == FRAMES_OF_EVERY_SIZE_STAY_INTACT
            || (earlier == MERGED_BUFFERS_MAKE_ONE_FRAME && merges)
            || earlier == OFFLOADED_CHECKSUMS_ARE_ACCEPTED
            || earlier == LARGE_FRAMES_STAY_INTACT);
  }
}
