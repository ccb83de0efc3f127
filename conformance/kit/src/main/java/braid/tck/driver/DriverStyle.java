package braid.tck.driver;

import java.util.List;

/// The choices of a driver and its front-end that last for a whole session.
///
/// @param queue     the queue under test
/// @param layouts   of its buffers, in turn
/// @param scattered descriptors and ids are taken in descending order; not allowed with IN_ORDER
/// @param memory    where buffers lie
/// @param unaligned their addresses are odd
/// @param byRegion  memory is given by ADD_MEM_REG
/// @param declined  protocol features that are not accepted
/// @param start     how the rings begin
/// @param farMay    features that a far driver accepts if they are offered
public record DriverStyle(
    QueueKind queue,
    List<BufferLayout> layouts,
    boolean scattered,
    DriverMemory.Placement memory,
    boolean unaligned,
    boolean byRegion,
    long declined,
    Start start,
    long farMay) {
  /// That of the tests which choose nothing. It leaves the layouts to the test.
  public static final DriverStyle USUAL =
      new DriverStyle(
          QueueKind.TRANSMIT,
          List.of(),
          false,
          DriverMemory.Placement.LOW,
          false,
          false,
          0,
          Start.USUAL,
          0);

  /// The order in which a ring is set up.
  public enum Start {
    /// Size, base, addresses, call, kick, receive buffers, SET_VRING_ENABLE.
    USUAL,
    /// The call descriptor follows the kick descriptor.
    CALL_LAST,
    /// SET_VRING_ENABLE comes before the rest.
    ENABLE_FIRST,
    /// The receive buffers are there before the rest.
    BUFFERS_FIRST,
    /// The ring under test, of the first pair, runs for a while before its first SET_VRING_ENABLE.
    DISABLED
  }

  /// Returns this style, but with a ring that is enabled from its start.
  DriverStyle enabled() {
    Start other = start == Start.DISABLED ? Start.USUAL : start;
    return new DriverStyle(
        queue, layouts, scattered, memory, unaligned, byRegion, declined, other, farMay);
  }

  /// Returns the most entries that a buffer with `more` additional descriptors takes in the ring.
  public int entries(int more) {
    return layouts.stream().mapToInt(layout -> layout.entries(more)).max().orElse(1 + more);
  }
}
