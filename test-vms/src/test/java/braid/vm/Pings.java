package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.measure.EchoRequests;
import java.util.List;

/// Asserts that each of some [EchoRequests] is answered.
record Pings(EchoRequests requests) {
  Pings(int count, int millis, String address) {
    this(new EchoRequests(count, millis, address));
  }

  String command() {
    return requests.command();
  }

  void assertAnswered(Guest from) {
    // The shell of QEMU's guests would take BusyBox's.
    assertAnswered(from.check((from instanceof UmlVm ? "" : "/bin/") + command()));
  }

  void assertAnswered(Namespace from) {
    assertAnswered(from.run(command().split(" ")));
  }

  /// @param said the output of [#command]
  void assertAnswered(String said) {
    assertThat(unanswered(said)).as("requests without an answer, in%n%s", said).isEmpty();
  }

  List<Integer> unanswered(String said) {
    return requests.unanswered(said);
  }
}
