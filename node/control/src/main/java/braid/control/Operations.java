package braid.control;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.INVALID;

import braid.port.Frame;
import braid.port.wrap.CapturePort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operations of the control socket, by name.
///
/// **Threads**: any, several at once.
final class Operations {
  private static final long DRAIN_MILLIS_MAX = 3_600_000;
  private static final long DRAIN_MILLIS = 10_000;
  private static final int PORTS_MAX = 16;
  private static final int VOTERS_MAX = 9;
  private static final int CAPTURES_MAX = 8;
  private static final long LOOK_AGAIN_MILLIS = 100;
  private static final long RECORD_SECONDS_MAX = 600;

  /// Answers once.
  interface Answer {
    JsonNode to(Arguments args);
  }

  /// Sends items until it is finished or [Stream#stopped]; returns the last line.
  interface Flow {
    ObjectNode to(Arguments args, Stream stream) throws IOException, InterruptedException;
  }

  /// The client's end of a flow.
  interface Stream {
    void item(JsonNode item) throws IOException;

    boolean stopped();
  }

  /// An operation.
  ///
  /// @param keys    arguments that it takes
  /// @param changes it changes the node: the log names the user
  /// @param answer  answers once, or
  /// @param flow    streams
  record Operation(
      List<String> keys, boolean changes, @Nullable Answer answer, @Nullable Flow flow) {}

  private final NodeControl node;
  private final Map<String, Operation> all = new LinkedHashMap<>();
  private final Semaphore captures = new Semaphore(CAPTURES_MAX);
  private final Semaphore reports = new Semaphore(1);

  Operations(NodeControl node) {
    this.node = node;
    ask("hello", List.of(), args -> hello());
    ask("status", List.of(), args -> Json.of(node.status()));
    ask("bonds", List.of("bond"), this::bonds);
    ask("nics", List.of(), args -> Json.of(node.nics()));
    ask("trace", TraceRequest.KEYS, args -> Json.of(node.ways().trace(TraceRequest.of(args))));
    ask("ping", List.of("target"), args -> Json.of(node.ways().ping(args.text("target"))));
    ask("peers.check", List.of(), args -> Json.of(node.ways().checkPeers()));
    flow("nics.watch", List.of(), this::watchNics);
    flow("process", List.of("seconds"), this::process);
    flow("events", EventFilter.KEYS, this::events);
    flow("capture", List.of("ports", "count", "snap_length"), this::capture);
    change(
        "bond.set-active",
        List.of("bond", "member"),
        args -> node.setActive(args.text("bond"), args.text("member")));
    change(
        "bond.set-mode",
        List.of("bond", "mode"),
        args -> node.setMode(args.text("bond"), args.text("mode")));
    change(
        "bond.set-option",
        List.of("bond", "option", "value"),
        args ->
            node.setOptions(args.text("bond"), Map.of(args.text("option"), args.text("value"))));

    change(
        "nic.drain",
        List.of("name", "patience_ms"),
        args -> node.drainNic(args.text("name"), Duration.ofMillis(patienceMillis(args))));
    change("nic.resume", List.of("name"), args -> node.undrainNic(args.text("name")));
    change(
        "node.hand-over", List.of("socket"), args -> node.handOver(Path.of(args.text("socket"))));
    savedOperations();
    clusterOperations();
    all.put("reload", new Operation(List.of(), true, args -> reload(), null));
  }

  private void savedOperations() {
    change("bond.set-options", List.of("bond", "options", "save"), this::setOptions);
    change("nic.add", List.of("name", "settings", "save"), this::addNic);
    change("nic.remove", List.of("name", "force", "save"), this::removeNic);
    ask("guests", List.of(), args -> Json.of(node.status().guests()));
    ask("guest.plan", List.of("name", "settings", "interface"), this::planGuest);
    ask(
        "guest.lookup",
        List.of("socket"),
        args -> Json.of(node.provisioning().lookUpGuest(args.text("socket"))));
    List<String> settings = List.of("name", "settings");
    save(
        "guest.add",
        settings,
        args -> node.provisioning().addGuest(args.text("name"), args.settings("settings")));
    save(
        "guest.set",
        settings,
        args -> node.provisioning().setGuest(args.text("name"), args.settings("settings")));
    save(
        "guest.remove",
        List.of("name"),
        args -> node.provisioning().removeGuest(args.text("name")));
    all.put(
        "bridge.protect",
        new Operation(List.of("name", "settings", "dry_run"), true, this::protect, null));
    save(
        "bridge.unprotect",
        List.of("name"),
        args -> node.provisioning().unprotect(args.text("name")));
    Answer drill =
        args ->
            Json.of(node.drill(args.text("name", ""), args.text("target", ""), args.truth("full")));
    all.put("drill", new Operation(List.of("name", "target", "full"), true, drill, null));
  }

  private void save(String name, List<String> keys, Predicate<Arguments> change) {
    all.put(
        name,
        new Operation(keys, true, args -> Json.object().put("changed", change.test(args)), null));
  }

  private JsonNode planGuest(Arguments args) {
    return Json.of(
        node.provisioning()
            .planGuest(args.text("name"), args.settings("settings"), args.text("interface", "")));
  }

  private void setOptions(Arguments args) {
    if (args.truth("save")) {
      node.provisioning().setOptions(args.text("bond"), args.settings("options"));
    } else {
      node.setOptions(args.text("bond"), args.settings("options"));
    }
  }

  private void addNic(Arguments args) {
    var nic = new NodeView.NicSpec(args.text("name"), args.settings("settings"));
    if (args.truth("save")) {
      node.provisioning().addNic(nic);
    } else {
      node.addNic(nic);
    }
  }

  private void removeNic(Arguments args) {
    if (args.truth("save")) {
      node.provisioning().removeNic(args.text("name"), args.truth("force"));
    } else {
      node.removeNic(args.text("name"), args.truth("force"));
    }
  }

  private JsonNode protect(Arguments args) {
    boolean dryRun = args.truth("dry_run");
    List<String> steps =
        node.provisioning().protect(args.text("name"), args.settings("settings"), dryRun);
    return Json.object().put("changed", !dryRun && !steps.isEmpty()).set("steps", Json.of(steps));
  }

  private void clusterOperations() {
    ask("cluster.voters", List.of(), args -> voters(node.cluster().voters()));
    Answer set = args -> voters(node.cluster().setVoters(args.texts("nodes", VOTERS_MAX)));
    all.put("cluster.set-voters", new Operation(List.of("nodes"), true, set, null));
    Answer remove = args -> Json.of(node.cluster().remove(args.text("node")));
    all.put("cluster.remove", new Operation(List.of("node"), true, remove, null));
    Answer recover = args -> recover(node.cluster(), args.truth("dry_run"));
    all.put("cluster.recover", new Operation(List.of("dry_run"), true, recover, null));
  }

  private static JsonNode recover(ClusterControl cluster, boolean dryRun) {
    List<String> lost = cluster.recover(dryRun);
    return Json.object().set("lost", Json.of(lost)).set("voters", Json.of(cluster.voters()));
  }

  private static JsonNode voters(List<String> names) {
    return Json.object().set("voters", Json.of(names));
  }

  private void ask(String name, List<String> keys, Answer answer) {
    all.put(name, new Operation(keys, false, answer, null));
  }

  private void flow(String name, List<String> keys, Flow flow) {
    all.put(name, new Operation(keys, false, null, flow));
  }

  private interface Change {
    void by(Arguments args);
  }

  private void change(String name, List<String> keys, Change change) {
    Answer answer =
        args -> {
          change.by(args);
          return Json.object();
        };
    all.put(name, new Operation(keys, true, answer, null));
  }

  /// The operation of this name.
  Operation find(String name) {
    Operation found = all.get(name);
    if (found == null) {
      throw new RefusedException(
          INVALID,
          "there is no operation '" + (name.length() > 64 ? name.substring(0, 64) : name) + "'",
          "Known: " + String.join(", ", all.keySet()));
    }
    return found;
  }

  /// How much longer than usual an answer may take, because the client asked to wait.
  static Duration longer(String name, Arguments args) {
    return switch (name) {
      case "nic.drain" -> Duration.ofMillis(patienceMillis(args));
      case "cluster.set-voters", "cluster.remove", "cluster.recover" -> ClusterControl.PATIENCE;
      case "bridge.protect" -> Provisioning.PATIENCE;
      case "node.hand-over" -> Duration.ofMinutes(1);
      case "drill" -> DrillReport.PATIENCE;
      default -> Duration.ZERO;
    };
  }

  private static long patienceMillis(Arguments args) {
    return args.number("patience_ms", 0, DRAIN_MILLIS_MAX, DRAIN_MILLIS);
  }

  private JsonNode hello() {
    NodeView.Status status = node.status();
    return Json.object()
        .put("protocol", Protocol.VERSION)
        .put("node", status.node())
        .put("version", status.version())
        .put("heap_bytes", Runtime.getRuntime().maxMemory())
        .set("operations", Json.of(all.keySet()));
  }

  private JsonNode bonds(Arguments args) {
    String wanted = args.text("bond", "");
    List<NodeView.Bond> bonds = node.bonds();
    List<NodeView.Bond> chosen =
        bonds.stream().filter(bond -> wanted.isEmpty() || bond.name().equals(wanted)).toList();
    if (chosen.isEmpty() && !wanted.isEmpty()) {
      throw unknown("bond", wanted, bonds.stream().map(NodeView.Bond::name).toList());
    }
    return Json.of(chosen);
  }

  private JsonNode reload() {
    return Json.object().set("changes", Json.of(node.reload()));
  }

  private static RefusedException unknown(String what, String name, List<String> known) {
    return new RefusedException(
        INVALID,
        "there is no " + what + " '" + name + "'",
        known.isEmpty() ? "This node has none." : "Known: " + String.join(", ", known));
  }

  private ObjectNode watchNics(Arguments args, Stream stream)
      throws IOException, InterruptedException {
    // Only the newest map matters to a reader that is behind.
    BlockingQueue<NodeView.NicMap> newest = new ArrayBlockingQueue<>(1);
    try (NodeControl.Watch _ =
        node.watchNics(map -> {
          while (!newest.offer(map)) {
            newest.poll();
          }
        })) {
      while (!stream.stopped()) {
        NodeView.NicMap map = newest.poll(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        if (map != null) {
          stream.item(Json.of(map));
        }
      }
    }
    return Json.object();
  }

  private ObjectNode events(Arguments args, Stream stream)
      throws IOException, InterruptedException {
    boolean follow = args.truth("follow");
    EventFilter filter = EventFilter.of(args);
    boolean begin = follow && filter.since().equals(Instant.MIN);
    int past = (int) args.number("past", 0, EventHub.HISTORY, begin ? 0 : EventHub.HISTORY);
    Duration wait = follow ? Duration.ofMillis(LOOK_AGAIN_MILLIS) : Duration.ZERO;
    try (EventHub.Reader reader = node.events().subscribe(past, filter::fits)) {
      while (!stream.stopped()) {
        EventHub.Entry entry = reader.next(wait);
        if (entry == null && !follow) {
          break;
        }
        if (entry != null && filter.fits(entry)) {
          stream.item(Protocol.event(entry));
        }
      }
    }
    return Json.object();
  }

  private ObjectNode capture(Arguments args, Stream stream) throws IOException {
    Map<String, CapturePort> known = node.taps();
    List<CapturePort> taps =
        args.texts("ports", PORTS_MAX).stream()
            .flatMap(name -> {
              if (!known.containsKey(name)) {
                throw unknown("port", name, known.keySet().stream().sorted().toList());
              }
              return known.entrySet().stream()
                  .filter(tap -> DeviceNames.covers(name, tap.getKey()))
                  .map(Map.Entry::getValue);
            })
            .distinct()
            .toList();
    long count = args.number("count", 0, Long.MAX_VALUE, 0);
    int snap = (int) args.number("snap_length", 1, Frame.BYTES_MAX, Frame.BYTES_MAX);
    if (!captures.tryAcquire()) {
      throw new RefusedException(
          CONFLICT, CAPTURES_MAX + " captures are running", "End one of them.");
    }
    try {
      Capture capture =
          new Capture(taps, snap, count == 0 ? Long.MAX_VALUE : count, Capture.RING_BYTES);
      capture.run(stream::stopped, bytes -> data(bytes, stream));
      return Json.object().put("captured", capture.taken()).put("lost", capture.lost());
    } finally {
      captures.release();
    }
  }

  private static void data(ByteBuffer bytes, Stream stream) throws IOException {
    while (bytes.hasRemaining()) {
      byte[] part = new byte[Math.min(bytes.remaining(), Protocol.DATA_MAX)];
      bytes.get(part);
      stream.item(Json.object().put("data", Base64.getEncoder().encodeToString(part)));
    }
  }

  private ObjectNode process(Arguments args, Stream stream)
      throws IOException, InterruptedException {
    Duration time = Duration.ofSeconds(args.number("seconds", 0, RECORD_SECONDS_MAX, 0));
    if (!reports.tryAcquire()) {
      throw new RefusedException(CONFLICT, "another report is being made", "Wait for its end.");
    }
    try (ProcessReport report = new ProcessReport()) {
      send(report.threads(), stream);
      if (!time.isZero()) {
        send(report.recording(time, stream::stopped), stream);
      }
      return Json.object();
    } finally {
      reports.release();
    }
  }

  private static void send(Path file, Stream stream) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      for (byte[] part = in.readNBytes(Protocol.DATA_MAX);
          part.length > 0;
          part = in.readNBytes(Protocol.DATA_MAX)) {
        stream.item(
            Json.object()
                .put("file", String.valueOf(file.getFileName()))
                .put("data", Base64.getEncoder().encodeToString(part)));
      }
    }
  }
}
