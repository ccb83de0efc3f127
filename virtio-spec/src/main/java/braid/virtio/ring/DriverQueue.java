package braid.virtio.ring;

/// The driver half of a virtqueue, whatever its format: offers chains of buffers to a device and
/// gets them back used.
///
/// The loop of a driver:
/// ```
///   while (queue.poll() == TAKEN) { … queue.usedToken(), queue.usedWritten() … }
///   queue.add(…); …
///   queue.publish();
///   if (queue.kickNeeded()) { … write the doorbell … }
///   if (queue.arm()) { … once more … }
/// ```
/// **Trust.** The device writes its part of the ring. What does not fit the chains that are
/// outstanding ends the queue: [#poll] returns [#BROKEN] from then on, and [#fault] the reason.
/// After that, or after a device died, [#outstandingTokens] lists the chains that it had accepted
/// and not given back, in the order of submission.
///
/// **Bounds.** A negative length or count, or a count beyond the arrays or the burst, throws
/// [IndexOutOfBoundsException] and changes nothing. The addresses of buffers are unchecked.
///
/// **Never** here: an exception for what the device does, logging, or allocation after
/// construction, except in [#outstandingTokens]. **Thread**: one, its worker's.
public sealed interface DriverQueue permits SplitDriverQueue, PackedDriverQueue {
  /// [#poll]: a chain came back.
  int TAKEN = 1;

  /// [#poll]: nothing came back.
  int EMPTY = 0;

  /// [#add]: too few free descriptors, or more buffers than a chain can have. Nothing was done.
  int FULL = -1;

  /// [#poll]: the device broke the ring: see [#fault].
  int BROKEN = -2;

  /// Entries of the ring.
  int size();

  /// Free descriptors of the main table. A chain takes one per buffer, or one in all with an
  /// indirect table.
  int free();

  /// Chains the device has.
  int outstanding();

  /// Offers a chain of several buffers, those the device reads before those it writes.
  ///
  /// @param address  where the device sees each buffer
  /// @param length   bytes of each, at least 1
  /// @param readable how many buffers, the first ones, the device reads
  /// @param writing  how many buffers after them the device writes
  /// @param label    the caller's number for the chain
  /// @return the head, or [#FULL]
  int add(long[] address, int[] length, int readable, int writing, int label);

  /// Offers one buffer for the device to read.
  ///
  /// @return the head, or [#FULL]
  int addReadable(long address, int length, int label);

  /// Offers one buffer for the device to write.
  ///
  /// @return the head, or [#FULL]
  int addWritable(long address, int length, int label);

  /// Offers several buffers, each as a chain of its own.
  ///
  /// @param count how many, the first ones
  /// @param write the device writes to them
  /// @return how many there was room for
  int add(Burst from, int count, boolean write);

  /// Shows the device everything added so far; once per batch.
  void publish();

  /// After [#publish]: the device wants to be kicked. Asks once; the answer counts for all
  /// published since the last time.
  boolean kickNeeded();

  /// Takes back the next chain the device is done with.
  ///
  /// @return [#TAKEN], and [#usedToken], [#usedHead] and [#usedWritten] are its; [#EMPTY]; or
  ///     [#BROKEN]
  int poll();

  /// Takes back several chains: [Burst#head] is the caller's number for each, [Burst#length] what
  /// the device wrote.
  ///
  /// @param max at most
  /// @return how many; 0 when nothing came back or the ring is broken
  int poll(Burst into, int max);

  /// After [#TAKEN]: the caller's number for the chain.
  int usedToken();

  /// After [#TAKEN]: the chain's head, free again.
  int usedHead();

  /// After [#TAKEN]: bytes the device wrote from the first writable byte on; never more than the
  /// chain had.
  int usedWritten();

  /// Why the ring is broken, [RingFault#NONE] while it is not.
  RingFault fault();

  /// Asks the device to interrupt at the next chain it gives back.
  ///
  /// @return true when one is there already: poll before waiting
  boolean arm();

  /// Switches interrupts off; advice only. With EVENT_IDX there is nothing to do (2.7.7.1: the
  /// flags stay 0).
  void disarm();

  /// What the device has accepted and not given back, oldest submission first. For the time after a
  /// failure; allocates.
  int[] outstandingTokens();
}
