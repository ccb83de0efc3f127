package braid.vm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A QEMU guest that goes on in another QEMU, as in a live migration to another host. One thread.
public final class MovableVm implements Guest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Testbed testbed;
  private final String name;
  private QemuVm here;
  private int starts = 1;

  /// Starts the guest.
  ///
  /// @param testbed owner of its processes
  /// @param name    beginning of their names
  /// @param place   makes its settings there, from the name of a process
  public MovableVm(Testbed testbed, String name, Function<String, QemuVm.Builder> place) {
    this.testbed = testbed;
    this.name = name;
    this.here = place.apply(name + "1").start(testbed);
  }

  /// Goes on at another place, and ends the QEMU at this one.
  ///
  /// @param place makes the same settings, but for the back-ends of its NICs
  /// @return how long QEMU says that the guest stood still, ms
  public int moveTo(Function<String, QemuVm.Builder> place) {
    return moveTo(place, false);
  }

  /// The same, where the guest may go on before its memory: post-copy.
  ///
  /// @param postcopy its memory follows it
  public int moveTo(Function<String, QemuVm.Builder> place, boolean postcopy) {
    QemuVm there = begin(place, postcopy);
    if (postcopy) {
      awaitStatus("active");
      here.qmp().execute("migrate-start-postcopy", JsonNodeFactory.instance.objectNode());
    }
    JsonNode end = awaitEnd();
    if (!status(end).equals("completed")) {
      throw new TestbedException("QEMU does not move " + name + ": " + end);
    }
    here.close();
    here = there;
    return end.path("downtime").intValue(0);
  }

  /// Begins to go on at another place, slowly, and is stopped.
  void hesitate(Function<String, QemuVm.Builder> place) {
    limit(1 << 20);
    QemuVm there = begin(place, false);
    awaitStatus("active");
    here.qmp().execute("migrate_cancel", JsonNodeFactory.instance.objectNode());
    JsonNode end = awaitEnd();
    if (!status(end).equals("cancelled")) {
      throw new TestbedException("QEMU does not stop moving " + name + ": " + end);
    }
    there.close();
    limit(1 << 30);
  }

  private void awaitStatus(String wanted) {
    Deadline deadline = Deadline.in(PATIENCE);
    while (!status(query()).equals(wanted) && !deadline.passed()) {
      Deadline.pause(Duration.ofMillis(10));
    }
  }

  private void limit(long bytesPerSecond) {
    here.qmp()
        .execute(
            "migrate-set-parameters",
            JsonNodeFactory.instance.objectNode().put("max-bandwidth", bytesPerSecond));
  }

  private QemuVm begin(Function<String, QemuVm.Builder> place, boolean postcopy) {
    String next = name + ++starts;
    QemuVm there = place.apply(next).more("-incoming", "defer").start(testbed);
    ObjectNode capability =
        JsonNodeFactory.instance
            .objectNode()
            .put("capability", "postcopy-ram")
            .put("state", postcopy);
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    all.putArray("capabilities").add(capability);
    there.qmp().execute("migrate-set-capabilities", all);
    here.qmp().execute("migrate-set-capabilities", all);
    Path channel = testbed.directory().resolve(next + ".migration");
    ObjectNode arguments = JsonNodeFactory.instance.objectNode().put("uri", "unix:" + channel);
    there.qmp().execute("migrate-incoming", arguments);
    here.qmp().execute("migrate", arguments);
    return there;
  }

  private JsonNode awaitEnd() {
    Deadline deadline = Deadline.in(PATIENCE);
    JsonNode now = query();
    while (!status(now).matches("completed|failed|cancelled") && !deadline.passed()) {
      Deadline.pause(Duration.ofMillis(20));
      now = query();
    }
    return now;
  }

  private JsonNode query() {
    return here.qmp().execute("query-migrate", JsonNodeFactory.instance.objectNode());
  }

  private static String status(JsonNode answer) {
    return answer.path("status").stringValue("none");
  }

  @Override
  public Child process() {
    return here.process();
  }

  @Override
  public Agent agent() {
    return here.agent();
  }

  @Override
  public void awaitReady(Duration timeout) {
    here.awaitReady(timeout);
  }

  @Override
  public void close() {
    here.close();
  }
}
