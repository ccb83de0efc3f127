package braid.tck.wire;

import braid.tck.report.Coverage;
import braid.tck.report.VirtqueueFormat;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns the feature bits of a session into the terms of a verdict.
public final class FeatureCoverage {
  private FeatureCoverage() {}

  /// Returns the coverage of these features and protocol features, without a ring.
  public static Coverage ofFeatures(long features, long protocol) {
    Stream<String> ofProtocol =
        names(ConstantNames.protocolFeatures(protocol)).map(name -> "protocol feature " + name);
    return new Coverage(
        Set.of(),
        Stream.concat(names(ConstantNames.features(features)), ofProtocol)
            .collect(Collectors.toSet()));
  }

  private static Stream<String> names(String list) {
    return Stream.of(list.split(", ", -1)).filter(name -> !name.isEmpty());
  }

  /// Returns the coverage of a ring that is used with these features.
  public static Coverage ofRings(long features) {
    return Coverage.of(
        (features & Bits.PACKED) == 0 ? VirtqueueFormat.SPLIT : VirtqueueFormat.PACKED);
  }
}
