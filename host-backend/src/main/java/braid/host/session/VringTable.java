package braid.host.session;

import braid.host.NetDevice;
import braid.host.SpreadDevice;
import braid.virtio.Feature;
import braid.virtio.ProtocolException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A session's rings, and the numbers by which its front-end names them (VIRTIO 1.3, 5.1.2).
///
/// The number of pairs is either the card's, or the front-end chooses it by naming rings. The
/// device may have more pairs than either, left from an earlier session.
///
/// **Thread**: that of [GuestRings].
final class VringTable {
  /// Most entries of all running rings together, so that one guest cannot take the others' heap:
  /// eight pairs and a control queue of the largest size.
  private static final int ENTRIES_MAX = 17 * 32_768;

  private final SpreadDevice device;
  private final int cardPairs;

  /// By the device's index, so the control queue is the last.
  private final List<Vring> rings = new ArrayList<>();

  private boolean frontEndChooses;
  private boolean controlNamed;
  private boolean controlIsThird;

  /// @param pairs of the card; a device that cannot grow keeps its own number
  VringTable(SpreadDevice device, int pairs) {
    this.device = device;
    this.cardPairs = device.grows() ? pairs : device.first().pairs();
    fill();
  }

  /// Gives the device the card's pairs, before the first message.
  void open() {
    grow(cardPairs);
  }

  /// The unused control ring becomes the first receive ring of the new pairs.
  private void grow(int pairs) {
    try {
      device.grow(pairs);
    } finally {
      fill();
    }
  }

  private void fill() {
    while (rings.size() < device.first().queues()) {
      rings.add(new Vring(rings.size()));
    }
  }

  /// Sets whether the front-end may name further pairs, up to [NetDevice#PAIRS_MAX].
  void frontEndChooses(boolean on) {
    frontEndChooses = on && device.grows();
  }

  /// Whether it may. The control queue follows the last pair, so naming that fixes the number.
  boolean frontEndChooses() {
    return frontEndChooses && !controlIsThird && !controlNamed;
  }

  /// Without MQ and RSS there is one pair, and the control queue, if it is ours, follows that one.
  void features(long negotiated) {
    controlIsThird = Feature.CTRL_VQ.in(negotiated) && (negotiated & NetDevice.SEVERAL_PAIRS) == 0;
  }

  /// The ring with that number.
  ///
  /// @throws ProtocolException when the guest cannot have it
  /// @throws braid.host.NoMemoryException when the node has no room for its pair
  Vring ring(int number, String clause) throws ProtocolException {
    boolean chooses = frontEndChooses();
    int pairs = chooses ? NetDevice.PAIRS_MAX : cardPairs;
    if (!chooses && (number == 2 * pairs || (number == 2 && controlIsThird))) {
      controlNamed = true;
      return rings.getLast();
    }
    if (number < 0 || number >= 2 * pairs) {
      throw new ProtocolException(
          clause,
          "ring %s, there are %d: %s is %d, give the VMM no more pairs"
              .formatted(
                  Integer.toUnsignedString(number),
                  chooses ? 2 * pairs : 2 * pairs + 1,
                  chooses ? "the limit" : "the guest's 'queues'",
                  pairs));
    }
    grow(number / 2 + 1);
    return rings.get(number);
  }

  /// The number that [#ring] takes for it.
  int number(Vring ring) {
    return ring != rings.getLast() ? ring.index() : controlIsThird ? 2 : 2 * cardPairs;
  }

  /// A view of all rings, by the device's index.
  List<Vring> all() {
    return Collections.unmodifiableList(rings);
  }

  /// The rings that the present features allow, the control queue last.
  List<Vring> negotiated() {
    return controlIsThird ? List.of(rings.get(0), rings.get(1), rings.getLast()) : all();
  }

  /// Checks that this ring may start beside those that run.
  void requireRoom(Vring ring) throws ProtocolException {
    if (ring.size() + rings.stream().filter(Vring::running).mapToInt(Vring::size).sum()
        > ENTRIES_MAX) {
      throw new ProtocolException(
          "VHOST_USER_SET_VRING_NUM",
          "the rings have more than "
              + ENTRIES_MAX
              + " entries together: give the VMM fewer or smaller queues");
    }
  }
}
