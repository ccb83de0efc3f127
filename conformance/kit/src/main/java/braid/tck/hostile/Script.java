package braid.tck.hostile;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// A hostile session that can be repeated, also without some of its steps: each step has a random
/// number of its own, from which all follows that it does.
///
/// @param beginning from which follows what is negotiated, and how the session ends
record Script(long beginning, List<Long> steps) {
  private static final int STEPS_MAX = 80;

  /// What a step may be, after some frames; see [RandomSession].
  private static final List<String> KINDS =
      List.of(
          "SET_MEM_TABLE",
          "REM_MEM_REG",
          "ADD_MEM_REG",
          "SET_FEATURES",
          "GET_VRING_BASE",
          "SET_VRING_ENABLE",
          "SET_STATUS",
          "GET_STATUS",
          "IOTLB_MSG, an update",
          "IOTLB_MSG, another update",
          "IOTLB_MSG, an invalidation",
          "IOTLB_MSG, another invalidation",
          "SET_VRING_KICK",
          "SET_VRING_CALL with what cannot be written to",
          "SET_VRING_ADDR",
          "RESET_DEVICE",
          "NET_SET_MTU",
          "a jump of an available index",
          "a memory file cut short",
          "a chain of any length",
          "GET_CONFIG",
          "SET_VRING_KICK with an eventfd that is always signalled",
          "SET_BACKEND_REQ_FD with a socket that is full or gone",
          "SET_VRING_KICK without an eventfd",
          "SET_VRING_BASE");

  /// Up to 80 steps.
  static Script random(Random from) {
    long beginning = from.nextLong();
    return new Script(
        beginning, Stream.generate(from::nextLong).limit(from.nextInt(STEPS_MAX)).toList());
  }

  /// The kind of a step: the first that follows from its number.
  static int kind(Random random) {
    return random.nextInt(KINDS.size());
  }

  /// The same session with fewer steps.
  Script with(List<Long> fewer) {
    return new Script(beginning, fewer);
  }

  /// The steps in words.
  List<String> describe() {
    return steps.stream().map(step -> KINDS.get(kind(new Random(step)))).toList();
  }
}
