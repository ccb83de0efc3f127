package braid.vm.conformance;

import braid.tck.program.Restartable;
import braid.tck.report.Connector;
import braid.tck.report.Subject;
import braid.vm.Child;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.time.Duration;
import java.util.OptionalInt;

/// A [DeviceTarget] that the kit can start again. One thread owns it.
final class StartedTarget implements Restartable {
  private final DeviceTarget target;
  private final Testbed testbed;
  private final Namespace space;
  private DeviceTarget.Running running;
  private int restarts;

  /// Starts the target at once, because only then are its sockets known.
  StartedTarget(DeviceTarget target, Testbed testbed) {
    this.target = target;
    this.testbed = testbed;
    space = testbed.namespace("host");
    running = target.start(testbed, space, "d0");
  }

  /// Each process has sockets of its own. This subject always connects to those of the latest.
  Subject subject() {
    Subject first = running.subject();
    return first.by((socket, patience) -> {
      Subject end = socket.equals(first.socket()) ? running.subject() : running.subject().farEnd();
      return Connector.DIRECT.open(end.socket(), patience);
    });
  }

  @Override
  public void start() {
    if (!running.process().alive()) {
      running = target.start(testbed, space, "d" + ++restarts);
    }
  }

  @Override
  public void stop() {
    running.process().kill();
  }

  @Override
  public OptionalInt exitCode() {
    Child process = running.process();
    return process.alive()
        ? OptionalInt.empty()
        : OptionalInt.of(process.awaitExit(Duration.ofSeconds(1)));
  }

  @Override
  public String lastOutput() {
    return String.join(" | ", running.process().console().tail(2));
  }
}
