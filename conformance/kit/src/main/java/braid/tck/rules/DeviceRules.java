package braid.tck.rules;

import braid.tck.report.Case;
import braid.tck.session.GeneratedSessions;
import java.util.List;
import java.util.stream.Stream;

/// Every test of a device by a well-behaved driver.
public final class DeviceRules {
  private DeviceRules() {}

  /// All of them.
  public static List<Case> all() {
    Stream<Case> written =
        Stream.of(
                OfferTests.class,
                StartTests.class,
                RingTests.class,
                CallTests.class,
                StateTests.class,
                RingStateTests.class,
                MemoryTests.class,
                TransmitTests.class,
                ReceiveTests.class,
                LimitTests.class,
                BurstTests.class,
                RestartTests.class,
                FeatureTests.class,
                ControlTests.class,
                HashTests.class)
            .flatMap(tests -> AnnotatedCases.of(tests).stream());
    return Stream.concat(written, GeneratedSessions.all().stream()).toList();
  }

  /// The further tests of a device that is its guest's gateway.
  public static List<Case> ofGateways() {
    return Stream.concat(AnnotatedCases.of(GatewayTests.class).stream(), FlowTests.all().stream())
        .toList();
  }
}
