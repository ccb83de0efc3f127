package braid.tck.device;

import braid.tck.choice.Choice;
import braid.tck.choice.Combinations;
import braid.tck.choice.Effort;
import braid.tck.choice.SessionPlan;
import braid.tck.wire.Bits;
import braid.tck.wire.ConstantNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// The features that the device offers during one boot of the guest.
///
/// @param name for the reports
record Offer(String name, long features, boolean largestQueues) {
  Offer(String name, long features) {
    this(name, features, false);
  }

  Offer withLargestQueues() {
    return new Offer(name + ", with the largest queues", features, true);
  }

  /// No version of the specification up to 1.4 defines it, so nobody may accept it.
  static final long UNDEFINED = 1L << 45;

  private static final long VHOST = Bits.PROTOCOL | Bits.LOG_ALL;

  /// What even the least offer keeps, if the first has it.
  private static final long REQUIRED = VHOST | Bits.VERSION_1 | Bits.ACCESS_PLATFORM | Bits.PACKED;

  /// The features for which a driver has other code in its rings.
  private static final long SHAPING =
      Bits.PACKED | Bits.IN_ORDER | Bits.INDIRECT | Bits.EVENT_IDX | Bits.MRG_RXBUF;

  private static final long OFFLOADS =
      Bits.CSUM
          | Bits.GUEST_CSUM
          | Bits.GUEST_TSO4
          | Bits.GUEST_TSO6
          | Bits.GUEST_ECN
          | Bits.GUEST_UFO
          | Bits.GUEST_USO4
          | Bits.GUEST_USO6
          | Bits.HOST_TSO4
          | Bits.HOST_TSO6
          | Bits.HOST_ECN
          | Bits.HOST_UFO
          | Bits.HOST_USO
          | Bits.MRG_RXBUF
          | Bits.GUEST_HDRLEN
          | Bits.RSS
          | Bits.CTRL_GUEST_OFFLOADS;

  /// Returns the offers of a run in their order. Some of them may be equal.
  ///
  /// @param withdrawn features that no offer has; those that require them go too
  static List<Offer> all(DriverJudge.Options options, long withdrawn) {
    long most =
        Bits.reduce(
            (BackEnd.FEATURES | UNDEFINED)
                & ~withdrawn
                & ~(options.translated() ? 0 : Bits.ACCESS_PLATFORM)
                & ~(options.offloads() ? 0 : OFFLOADS));
    if ((most & Bits.CTRL_VQ) == 0) {
      most &= ~(Bits.CTRL_RX_EXTRA | Bits.CTRL_GUEST_OFFLOADS);
    }
    long first = options.packed() ? most : most & ~Bits.PACKED;
    return List.of(
        new Offer("the first", first),
        new Offer("without MRG_RXBUF", first & ~Bits.MRG_RXBUF),
        new Offer("the least that a device may offer", first & REQUIRED),
        new Offer("everything, with packed rings", most));
  }

  /// Returns the further offers with which each combination of the features that shape rings and
  /// buffers occurs, with and without each.
  ///
  /// @param fixed what [#all] has returned
  static List<Offer> generated(List<Offer> fixed, Effort effort) {
    long most = fixed.getLast().features;
    long varied = most & SHAPING & ~(fixed.getFirst().features & Bits.PACKED);
    List<Choice> choices = bits(varied).mapToObj(Offer::choice).toList();
    Combinations combinations = new Combinations(choices, effort.strength(), effort.seed());
    for (Offer offer : fixed) {
      combinations.cover(
          new SessionPlan(
              bits(varied & ~offer.features).mapToObj(bit -> choice(bit).pick("off")).toList()));
    }
    List<Offer> offers = new ArrayList<>();
    for (SessionPlan plan = combinations.next(); plan != null; plan = combinations.next()) {
      SessionPlan drawn = plan;
      long without = bits(varied).filter(bit -> drawn.is(choice(bit), "off")).sum();
      String rings = (most & ~without & Bits.PACKED) != 0 ? "packed" : "split";
      String lacking = names(without & ~Bits.PACKED);
      offers.add(new Offer(rings + " rings without " + lacking, most & ~without));
      combinations.cover(plan);
    }
    // Pairs alone can miss split rings with MRG_RXBUF and without IN_ORDER, for which DPDK's driver
    // has a receive function of its own.
    long both = Bits.PACKED | Bits.IN_ORDER;
    if ((varied & both) == both) {
      offers.add(new Offer("split rings without IN_ORDER", most & ~both));
    }
    return offers;
  }

  private static LongStream bits(long features) {
    return LongStream.iterate(features, left -> left != 0, left -> left & (left - 1))
        .map(Long::lowestOneBit);
  }

  private static Choice choice(long feature) {
    return Choice.of(names(feature), "on", "off");
  }

  /// Whether a driver that accepted these features of this offer would accept the same of `other`.
  boolean covers(Offer other, long accepted) {
    // The legacy interface has only 32 feature bits.
    long visible = (accepted & Bits.VERSION_1) == 0 ? 0xffff_ffffL : -1L;
    return (accepted & ~other.features) == 0 && (other.features & ~features & visible) == 0;
  }

  /// Names the virtio features among these bits.
  static String names(long features) {
    return (features & ~VHOST) == 0 ? "no feature" : ConstantNames.features(features & ~VHOST);
  }
}
