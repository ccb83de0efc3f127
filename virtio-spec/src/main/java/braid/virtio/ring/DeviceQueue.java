package braid.virtio.ring;

/// The device half of a virtqueue, whatever its format: takes the chains that a driver offers and
/// gives them back used.
///
/// The loop of a device:
/// ```
///   queue.disarm();
///   while (queue.next(chain) == TAKEN) { … use chain …; queue.complete(chain.head(), written); }
///   queue.publish();
///   if (queue.callNeeded()) { … write the call eventfd … }
///   if (queue.arm()) { … once more: the driver offered something while kicks were off … }
/// ```
/// **Trust.** The driver may write anything into the ring at any time. Each field is read once,
/// checked, then used. The first thing wrong ends the queue: [#next] returns [#BROKEN] from then on
/// and [#fault] the reason; the caller notifies the driver by its own means (DEVICE_NEEDS_RESET,
/// the error eventfd, hanging up).
///
/// **Bounds.** [#complete] and [#rewind] throw [IndexOutOfBoundsException] for a negative argument,
/// a head outside the ring, or more chains than there are.
///
/// **Never** here: an exception for what the driver does, logging, or allocation after construction
/// but for a chain or table larger than all before. **Thread**: one, its worker's.
public sealed interface DeviceQueue permits SplitDeviceQueue, PackedDeviceQueue {
  /// A chain was taken.
  int TAKEN = 1;

  /// The driver offers nothing.
  int EMPTY = 0;

  /// The next chain lies in memory whose translation is not known yet: it stays, ask for
  /// [#missAddress] and try again.
  int MISS = -1;

  /// The driver broke the ring: see [#fault].
  int BROKEN = -2;

  /// Entries of the ring.
  int size();

  /// [#next] has something to tell: a chain, or that the ring is broken. Ask before each batch:
  /// methods that see idle turns as well as full ones are compiled as if work were rare.
  boolean busy();

  /// Takes the next chain.
  ///
  /// @param into filled on [#TAKEN], void otherwise
  /// @return [#TAKEN], [#EMPTY], [#MISS] or [#BROKEN]
  int next(Chain into);

  /// Takes the next chains as long as each is one descriptor in one piece of memory. The first that
  /// is anything else stays for [#next], which tells what it is.
  ///
  /// @param max   how many at most
  /// @param write the device is to write them; otherwise to read them
  /// @return how many, and `into` has them
  int take(Burst into, int max, boolean write);

  /// Why the ring is broken, [RingFault#NONE] while it is not.
  RingFault fault();

  /// After [#MISS]: the first address whose translation is wanted.
  long missAddress();

  /// After [#MISS]: it is wanted for writing.
  boolean missWrite();

  /// Fetches the descriptors of the chains that come next into the cache, all at once: the driver
  /// wrote them on another processor, and one after the other each would cost its own way there and
  /// back. Nothing that is read is used.
  ///
  /// @param count how many chains, no more than [#ready]
  void prefetch(int count);

  /// Reads the chains that come next as [#next] would, and takes none: an address space that has to
  /// ask for translations meets all that it will need, and can ask for all of it at once.
  ///
  /// @param count most descriptors; of a chain that has more, all are read
  /// @param into  void afterwards
  void preview(int count, Chain into);

  /// The ring's memory goes away, or may move: until [#resume] nothing here touches it. Of this
  /// queue's methods only [#complete] and [#base] may be called meanwhile.
  void suspend();

  /// Goes on where [#suspend] stopped. Chains that the caller has are still its own.
  ///
  /// @param ring the same ring, wherever it is now
  /// @throws IllegalArgumentException when it has another size or format
  void resume(RingAreas ring);

  /// How many chains the driver offers beyond those taken; reads its index.
  int available();

  /// As [#available] when the driver's index was read last: fewer than there may be, and free.
  int ready();

  /// How many chains the caller has: taken and not yet completed, or completed and waiting for
  /// older ones.
  int outstanding();

  /// Gives the `count` chains taken last back to the ring as if never taken: a frame found too few
  /// of them.
  ///
  /// None of them was completed. The driver may change them before they are taken again.
  void rewind(int count);

  /// The caller is done with a chain. It is given back when all older ones have been, and the
  /// driver sees that at [#publish].
  ///
  /// @param head  [Chain#head]
  /// @param bytes how many bytes were written into it, from its first writable byte on; 0 if it was
  ///              only read
  void complete(int head, int bytes);

  /// As [#complete] for the first `count` chains of a burst, in their order, with the lengths that
  /// it has now.
  void complete(Burst burst, int count);

  /// Shows the driver everything completed so far; once per batch.
  void publish();

  /// After [#publish]: the driver wants a call. Ask once per batch: the answer covers all chains
  /// published since the last time.
  boolean callNeeded();

  /// Asks the driver to kick at the next chain it offers.
  ///
  /// @return true when chains can be taken already: take them before waiting
  boolean arm();

  /// Asks the driver to kick at the next chain beyond those [#available] and not enough for the
  /// caller.
  ///
  /// @return true when more of them came meanwhile: try again before waiting
  boolean armForMore();

  /// Switches kicks off; advice only. With EVENT_IDX there is nothing to do: the driver kicks only
  /// when it passes the last requested position.
  void disarm();

  /// Where another device would have to go on: every chain before was given back. 0 to 65535; see
  /// [RingFormat#validBase].
  int base();

  /// The same for the next chain that will be taken.
  int position();

  /// From now on the ring alone tells a device that follows this one where to go on, at the price
  /// of writing the entries that the driver skips. A split ring always does.
  default void markSkipped() {}
}
