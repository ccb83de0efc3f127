package braid.vm.measure;

import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.GuestFiles;
import braid.vm.Job;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends numbered UDP packets at a steady rate in both directions between a guest and a peer in a
/// namespace, continuously during faults.
///
/// All marks are taken at the peer, and the guest's end writes into a file: asking does not disturb
/// an emulated guest. One thread.
public final class UdpProbe {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Pattern NOW = Pattern.compile("^now .*");
  private static final Pattern LISTENING = Pattern.compile("^listening .*");

  /// Default rate, packets a second each way.
  public static final int RATE = 1000;

  /// Times without a packet are recorded when they are longer than this many intervals.
  private static final double INTERVALS = 3;

  /// The same where times are measured ([Testbed#endsFirst]): a floor below it would read as 0.
  private static final double FINE_INTERVALS = 1.5;

  /// A moment in both streams.
  ///
  /// @param out number of the next packet that can come from the guest
  /// @param in  number of the next packet to the guest
  /// @param atMillis when that was, ms since 1970
  public record Mark(long out, long in, double atMillis) {
    /// Number of the packet that a guest sends at a later moment if it keeps its pace. A late guest
    /// sends that number later.
    ///
    /// @param millis ms since 1970
    public long outAt(double millis) {
      return out + (long) Math.max(0, (millis - atMillis) * RATE / 1000);
    }
  }

  /// Where the guest's end runs.
  private interface Place {
    /// Returns when it listens, or the first packets would count as lost.
    void start(String arguments);

    void signal(String name);

    /// The lines of the end after its stop.
    List<String> lines();
  }

  private final Place guest;
  private final Job peer;

  private UdpProbe(Place guest, Job peer) {
    this.guest = guest;
    this.peer = peer;
  }

  /// Starts both ends.
  ///
  /// @param testbed owner of the peer's process
  /// @param name    of the peer's log
  /// @param guest   one end
  /// @param peer    namespace of the other
  /// @param from    IPv4 address in the guest
  /// @param to      IPv4 address in the namespace
  /// @param port    UDP port on both ends
  /// @return running until [#finish]
  public static UdpProbe start(
      Testbed testbed, String name, Guest guest, Namespace peer, String from, String to, int port) {
    return start(testbed, name, guest, peer, from, to, port, RATE);
  }

  /// The same at a rate of one's own.
  ///
  /// @param rate packets a second each way, 1 to 1000
  public static UdpProbe start(
      Testbed testbed,
      String name,
      Guest guest,
      Namespace peer,
      String from,
      String to,
      int port,
      int rate) {
    return start(testbed, name, new InGuest(guest, port), peer, from, to, port, rate);
  }

  /// The same where the guest's end is a namespace.
  public static UdpProbe start(
      Testbed testbed,
      String name,
      Namespace guest,
      Namespace peer,
      String from,
      String to,
      int port) {
    return start(testbed, name, guest, peer, from, to, port, RATE);
  }

  /// The same between two namespaces, at so many packets a second each way.
  public static UdpProbe start(
      Testbed testbed,
      String name,
      Namespace guest,
      Namespace peer,
      String from,
      String to,
      int port,
      int rate) {
    return start(
        testbed,
        name,
        new InNamespace(testbed, name + "-guest", guest),
        peer,
        from,
        to,
        port,
        rate);
  }

  private static UdpProbe start(
      Testbed testbed,
      String name,
      Place guest,
      Namespace peer,
      String from,
      String to,
      int port,
      int rate) {
    String program = GuestFiles.here().traffic().toString();
    return start(
        guest,
        arguments -> testbed.start(name, peer, testbed.first(words(program, arguments))),
        new Traffic.Flow(from, to, port, rate, 0),
        testbed.measures() ? FINE_INTERVALS : INTERVALS);
  }

  /// Starts both ends, with a peer that may be anywhere.
  ///
  /// @param peer starts a command where `traffic` is on the PATH, as on a test cluster's LAN client
  /// @param rate packets a second each way, 1 to 1000
  public static UdpProbe start(
      Guest guest, Function<String[], Job> peer, String from, String to, int port, int rate) {
    return start(
        new InGuest(guest, port),
        arguments -> peer.apply(words("traffic", arguments).toArray(String[]::new)),
        new Traffic.Flow(from, to, port, rate, 0),
        INTERVALS);
  }

  /// @param peer      starts the traffic program with these arguments
  /// @param intervals a time without a packet is recorded if it is longer than this many
  private static UdpProbe start(
      Place guest, Function<String, Job> peer, Traffic.Flow flow, double intervals) {
    String settings =
        flow.port() + " rate=" + flow.rate() + " gap=" + intervals * 1000 / flow.rate();
    Job atPeer = peer.apply("udp " + flow.port() + " " + flow.guestAddress() + " " + settings);
    // Before that a signal would end it.
    atPeer.console().await(LISTENING, MINUTE);
    guest.start("udp " + flow.port() + " " + flow.peerAddress() + " " + settings);
    return new UdpProbe(guest, atPeer);
  }

  private static List<String> words(String program, String arguments) {
    return Stream.concat(Stream.of(program), Stream.of(arguments.split(" ", -1))).toList();
  }

  private record InGuest(Guest vm, String program, String files) implements Place {
    InGuest(Guest vm, int port) {
      // A user-mode guest sees the host's files; the others have their own copy of the program.
      this(
          vm,
          vm instanceof UmlVm ? GuestFiles.here().traffic().toString() : "traffic",
          "/tmp/udp-" + port);
    }

    @Override
    public void start(String arguments) {
      vm.check("%s %s >%s.log 2>&1 & echo $! >%s.pid".formatted(program, arguments, files, files));
      vm.check("until grep -q ^listening %s.log; do sleep 0.1; done".formatted(files));
    }

    @Override
    public void signal(String name) {
      vm.check("kill -" + name + " $(cat " + files + ".pid)");
    }

    @Override
    public List<String> lines() {
      vm.check("until grep -q ^report %s.log; do sleep 0.1; done".formatted(files));
      return vm.check("cat " + files + ".log").lines().toList();
    }
  }

  private static final class InNamespace implements Place {
    private final Testbed testbed;
    private final String name;
    private final Namespace space;
    private @Nullable Child child;

    InNamespace(Testbed testbed, String name, Namespace space) {
      this.testbed = testbed;
      this.name = name;
      this.space = space;
    }

    @Override
    public void start(String arguments) {
      Path program = GuestFiles.here().traffic();
      child =
          testbed.start(
              name, space, testbed.first(List.of((program + " " + arguments).split(" ", -1))));
      child.console().await(LISTENING, MINUTE);
    }

    @Override
    public void signal(String signal) {
      started().signal(signal);
    }

    @Override
    public List<String> lines() {
      started().awaitExit(MINUTE);
      return started().console().lines();
    }

    private Child started() {
      return Objects.requireNonNull(child, name);
    }
  }

  /// Where the streams are now.
  public Mark mark() {
    int before = peer.console().mark();
    peer.signal("USR1");
    Matcher line = peer.console().awaitAfter(before, NOW, MINUTE);
    ReportLine now = ReportLine.parse(line.group());
    return new Mark(now.number("highest") + 1, now.number("sent"), now.number("wall") / 1000.0);
  }

  /// Pauses both ends.
  public void pause() {
    guest.signal("STOP");
    peer.signal("STOP");
  }

  /// Both ends go on, without making up for the missed packets.
  public void resume() {
    peer.signal("CONT");
    guest.signal("CONT");
  }

  /// Stops both ends and collects their reports.
  ///
  /// @return both reports: losses of a direction are in that of its receiver
  public Traffic.Reports finish() {
    guest.signal("TERM");
    List<String> inGuest = guest.lines();
    peer.signal("TERM");
    peer.awaitExit(MINUTE);
    return new Traffic.Reports(UdpReport.parse(inGuest), UdpReport.parse(peer.console().lines()));
  }
}
