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

/// One step of judging a driver.
///
/// @param title what the device does
/// @param rule  the test that passes if `body` returns, and fails if it throws
record Phase(String title, DriverRule rule, Runnable body) {
  /// All phases, in their order.
  ///
  /// @param unlimited whether the wrap of the indices may take any time
  static List<Phase> all(JudgedLink link, ProbeTraffic traffic, BooleanSupplier unlimited) {
    RingPhases rings = new RingPhases(link, traffic);
    FramePhases frames = new FramePhases(link, traffic);
    ControlPhases control = new ControlPhases(link, traffic);
    Conduct conduct = link.conduct;
    return List.of(
        new Phase("ordinary traffic", THE_GUEST_KEEPS_ANSWERING, rings::ordinary),
        new Phase("single frames", SINGLE_FRAMES_ARE_NOT_LOST, rings::singleFrames),
        new Phase("frames of all sizes", FRAMES_OF_EVERY_SIZE_STAY_INTACT, frames::sizes),
        new Phase("a slow device", THE_GUEST_KEEPS_ANSWERING, rings::slowDevice),
        new Phase("a polling device", THE_GUEST_KEEPS_ANSWERING, rings::suppressedNotifications),
        new Phase(
            "spurious notifications",
            A_NOTIFICATION_WITHOUT_REASON_IS_BORNE,
            rings::spuriousNotifications),
        new Phase(
            "bytes after the used length",
            WHAT_LIES_BEHIND_THE_USED_LENGTH_IS_IGNORED,
            frames::bytesBehindLength),
        new Phase(
            "unknown header flags",
            UNKNOWN_FLAGS_ARE_IGNORED,
            pings(traffic, () -> conduct.unknownFlags = true)),
        new Phase(
            "csum_start without NEEDS_CSUM",
            THE_CHECKSUMS_PLACE_MEANS_NOTHING_WITHOUT_ITS_FLAG,
            pings(traffic, () -> conduct.checksumPlace = true)),
        new Phase(
            "a wrong hdr_len",
            A_WRONG_LENGTH_OF_HEADERS_IS_BORNE,
            pings(traffic, () -> conduct.wrongHeaderLength = true)),
        new Phase("checksum offload", OFFLOADED_CHECKSUMS_ARE_ACCEPTED, frames::checksums),
        new Phase("merged buffers", MERGED_BUFFERS_MAKE_ONE_FRAME, frames::mergedBuffers),
        new Phase("large frames", LARGE_FRAMES_STAY_INTACT, frames::largeFramesArriveWhole),
        new Phase(
            "a wrong hdr_len in large frames",
            A_WRONG_LENGTH_OF_HEADERS_IS_BORNE,
            frames::largeFramesWithWrongHeaderLength),
        new Phase("each queue pair", EACH_QUEUE_IN_USE_HAS_BUFFERS, control::eachPair),
        new Phase("an announcement", AN_ANNOUNCEMENT_IS_MADE, control::announcement),
        new Phase("a new link speed", SPEED_AND_DUPLEX_ARE_READ_AFTER_A_CHANGE, control::speed),
        new Phase("a full receive ring", A_FULL_RECEIVE_RING_RECOVERS, rings::fullReceiveRing),
        new Phase("batches", WITH_IN_ORDER_ONE_ENTRY_COMPLETES_A_BATCH, rings::batches),
        new Phase("65,536 frames", RING_INDICES_WRAP, () -> rings.wrap(unlimited.getAsBoolean())),
        new Phase(
            "receive buffers out of order",
            RECEIVE_BUFFERS_RETURN_IN_ANY_ORDER,
            rings::receiveOutOfOrder),
        new Phase(
            "transmit buffers out of order",
            TRANSMIT_BUFFERS_RETURN_IN_ANY_ORDER,
            rings::transmitOutOfOrder),
        // It comes last, because a driver that overruns its ring cannot go on.
        new Phase("a full transmit ring", A_FULL_TRANSMIT_RING_RECOVERS, rings::fullTransmitRing));
  }

  private static Runnable pings(ProbeTraffic traffic, Runnable behaviour) {
    return () -> {
      behaviour.run();
      traffic.pings();
    };
  }

  /// Whether this phase would only repeat the failure of an earlier test.
  boolean reliesOn(DriverRule earlier) {
    return earlier == THE_GUEST_KEEPS_ANSWERING
        || earlier == SINGLE_FRAMES_ARE_NOT_LOST
        || earlier == FRAMES_OF_EVERY_SIZE_STAY_INTACT
        || ((rule == LARGE_FRAMES_STAY_INTACT || rule == A_WRONG_LENGTH_OF_HEADERS_IS_BORNE)
            && (earlier == MERGED_BUFFERS_MAKE_ONE_FRAME
                || earlier == LARGE_FRAMES_STAY_INTACT
                || earlier == OFFLOADED_CHECKSUMS_ARE_ACCEPTED));
  }
}
