package braid.tck.device;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// What a device may do and seldom does; a good driver bears it. Any thread sets it.
final class Conduct {
  private static final byte[] NONE = {};

  /// A driver is judged: frames wait for receive buffers, and those queues are watched too.
  volatile boolean judges;

  /// A notification or a translation that has not come after this time is missing.
  volatile long kickMillis = 500;

  /// Notifies when nothing was used.
  volatile boolean callsForNothing;

  /// Is written behind the length that the device tells.
  volatile byte[] behindLength = NONE;

  /// Replaces the data at the start of each later buffer of a large frame.
  volatile byte[] laterBuffers = NONE;

  /// Sets DATA_VALID.
  volatile boolean dataValid;

  /// Passes frames of any length.
  volatile boolean exceedsMtu;

  /// With EVENT_IDX, asks for notifications by the index alone, and not by the flags.
  volatile boolean onlyEventIndex;

  /// Does not serve the transmit queues.
  volatile boolean stalls;

  /// Keeps one buffer of each receive queue (0) or transmit queue (1), or of none (-1).
  volatile int keepsOneOf = -1;

  /// Returns all waiting transmit buffers with one used entry.
  volatile boolean batches;

  /// Keeps the transmit buffers around a wrap of the index, and returns them together.
  volatile boolean holdsAtWrap;

  /// Counts the buffers that overtook a kept one, and the batches of several buffers.
  final AtomicInteger unusualCompletions = new AtomicInteger();

  /// Counts how often the first ring was set up, as it is after each reset.
  final AtomicInteger starts = new AtomicInteger();

  /// Sets header flags that nobody knows.
  volatile boolean unknownFlags;

  /// Sets the checksum's place without its flag.
  volatile boolean checksumPlace;

  /// Sets a length of headers that cannot be.
  volatile boolean wrongHeaderLength;

  /// Gives frames the size of header that was not negotiated, to find a driver that expects it.
  volatile boolean otherHeaderSize;

  /// Wants no notifications and looks at its rings by itself.
  volatile boolean quiet;

  /// Keeps each buffer for so long before it goes back.
  volatile long holdNanos;

  /// Features that are not offered.
  volatile long without;

  /// Features that are offered though nobody knows them.
  volatile long undefined;

  /// To do once, with the next frame for the driver.
  final AtomicReference<@Nullable DeviceFault> misdeed = new AtomicReference<>();

  Conduct() {}

  /// Ends all unusual behaviour.
  void behave() {
    callsForNothing = false;
    behindLength = NONE;
    laterBuffers = NONE;
    dataValid = false;
    exceedsMtu = false;
    onlyEventIndex = false;
    stalls = false;
    keepsOneOf = -1;
    batches = false;
    holdsAtWrap = false;
    unknownFlags = false;
    checksumPlace = false;
    wrongHeaderLength = false;
    otherHeaderSize = false;
    quiet = false;
    holdNanos = 0;
  }
}
