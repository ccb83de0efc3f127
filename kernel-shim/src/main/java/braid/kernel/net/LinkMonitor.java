package braid.kernel.net;

import braid.kernel.EventFd;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import braid.kernel.process.ThreadPriority;
import braid.port.thread.Threads;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports when network interfaces appear, change or go: a lost carrier in well under a
/// millisecond.
///
/// When two carriers are lost within a second, the kernel reports the second loss only after that
/// second. For interfaces that matter ([#watch]) the monitor does not wait for it: it reads their
/// [CarrierCounts] every [#LOOK_MILLIS] ms, and asks the kernel about each that has changed.
///
/// It has a thread of its own, which calls the listener for every interface once at the start and
/// then for each change. If the kernel had to drop reports, everything is asked for again and
/// compared, so that the listener's view is right in the end.
///
/// Months may pass between two reports, and then every millisecond counts. So at the start the
/// thread processes the first reports many times, until the JVM has compiled the code, and then
/// raises its priority ([ThreadPriority#raise]). Interfaces that matter are reported several times,
/// too, because the listener's code is slow the first time (2 to 4 ms in a node).
public final class LinkMonitor implements AutoCloseable {
  /// Called for interfaces on the monitor's thread. It must not wait long.
  @FunctionalInterface
  public interface Listener {
    /// An interface appeared or changed, or is gone.
    ///
    /// @param link    as it is now, or was last
    /// @param present false when it was deleted or left this network namespace, and for the old
    ///                name of one that was renamed
    void link(Link link, boolean present);
  }

  private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);

  /// Enough for the JVM to compile, however many interfaces there are.
  private static final int REHEARSALS = 300;

  private static final int TELLINGS = 3;
  private static final long PATIENCE_MILLIS = 1_000;

  /// Result of [Poll]: the first descriptor can be read.
  private static final int WOKEN = 1;

  /// Result of [Poll]: the second descriptor can be read.
  private static final int REPORT = 2;

  /// How late a lost carrier is noticed whose report the kernel holds back.
  static final int LOOK_MILLIS = 100;

  /// How long after it appears a watched interface is first read.
  private static final long FOLLOW_NANOS = 1_000_000_000L;

  private final Listener listener;
  private final NetlinkSocket socket;
  private final EventFd wake = EventFd.create();
  private final CarrierCounts counts = new CarrierCounts();
  private final Map<Integer, Link> known = new HashMap<>();
  private final Set<Integer> listed = new HashSet<>();
  private int rehearsals = REHEARSALS;

  /// Who waits in [#settle], and those of them whose list has been asked for.
  private final Queue<CountDownLatch> settling = new ConcurrentLinkedQueue<>();

  private final List<CountDownLatch> listing = new ArrayList<>();

  /// The answer to a question for all interfaces is not complete. The kernel takes no other one
  /// until it is, so that waits ([#again]).
  private boolean asked;

  private boolean again;

  /// The present list may lack interfaces that exist.
  private boolean incomplete;

  private final Thread thread;
  private volatile boolean running = true;
  private volatile Set<String> watched = Set.of();
  private Set<String> followed = Set.of();
  private long followAt = System.nanoTime();

  private LinkMonitor(Listener listener, NetlinkSocket socket) {
    this.listener = listener;
    this.socket = socket;
    this.thread = Threads.restarting("link-monitor", this::run);
  }

  /// Starts to watch the network namespace of the calling thread. The monitor is quick, and knows
  /// every interface, as soon as [#settle] returns.
  ///
  /// @throws LinuxException when the kernel refuses
  public static LinkMonitor start(Listener listener) {
    return start(listener, new NetlinkSocket(Sys.RTMGRP_LINK()));
  }

  /// @param socket the monitor's own from now on
  static LinkMonitor start(Listener listener, NetlinkSocket socket) {
    LinkMonitor monitor = new LinkMonitor(listener, socket);
    monitor.thread.start();
    return monitor;
  }

  /// Reports changes of these interfaces' carriers within [#LOOK_MILLIS] ms even if the kernel
  /// holds back its report; for interfaces that appear later, this starts up to a second after
  /// that. Any thread.
  ///
  /// @param names all that matter, in place of those of the last call; each that exists is reported
  ///              again
  public void watch(Set<String> names) {
    if (!names.equals(watched)) {
      watched = Set.copyOf(names);
      wake.signal();
    }
  }

  /// Waits until the listener knows of every change before this call, a second at most. A report is
  /// older than what the kernel answers to a question: without this an interface that was just set
  /// up would seem to lose its carrier. Not from the listener.
  public void settle() {
    CountDownLatch done = new CountDownLatch(1);
    settling.add(done);
    wake.signal();
    try {
      done.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      asked = false; // it may have failed before
      // The socket has listened since before this, so nothing is missed.
      list();
      if (!socket.receive(this::rehearse)) {
        list();
      }
      ThreadPriority.raise();
      while (running) {
        int ready =
            Poll.any(watched.isEmpty() ? -1 : LOOK_MILLIS, Sys.POLLIN(), wake.fd(), socket.fd());
        if ((ready & WOKEN) != 0) {
          wake.drain();
        }
        again |= !settling.isEmpty();
        if (again) {
          list();
        }
        if ((ready & REPORT) == 0) {
          look();
        } else if (!socket.receive(this::message)) {
          list();
        }
      }
    } catch (RuntimeException e) {
      if (running) {
        throw e; // everything is asked for again
      }
    }
  }

  private void look() {
    Set<String> names = watched;
    long now = System.nanoTime();
    boolean others = !names.equals(followed);
    if (others) {
      tellAgain(names);
    }
    if (others || now >= followAt) {
      counts.follow(names);
      followed = names;
      followAt = now + FOLLOW_NANOS;
    }
    counts.look(this::ask);
  }

  private void tellAgain(Set<String> names) {
    for (Link link : known.values()) {
      if (names.contains(link.name())) {
        for (int i = 0; i < TELLINGS; i++) {
          tell(link, true);
        }
      }
    }
  }

  /// Waits for the kernel's configuration lock, which the program that switched the carrier off may
  /// hold: so not while there are reports to read.
  private void ask(String name) {
    for (Link link : known.values()) {
      if (link.name().equals(name)) {
        socket.send(
            NetlinkMessage.link(Sys.RTM_GETLINK(), 0, link.index()).finish(1), "look at " + name);
      }
    }
  }

  /// Processing a message again changes nothing: only differences are reported.
  private void rehearse(MemorySegment header, MemorySegment body) {
    do {
      message(header, body);
    } while (--rehearsals > 0);
  }

  private void list() {
    again = asked;
    if (asked) {
      return;
    }
    asked = true;
    for (CountDownLatch one = settling.poll(); one != null; one = settling.poll()) {
      listing.add(one);
    }
    listed.clear();
    incomplete = false;
    socket.send(
        NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_DUMP(), 0).finish(1), "list interfaces");
  }

  private void message(MemorySegment header, MemorySegment body) {
    int type = nlmsghdr.nlmsg_type(header) & 0xffff;
    incomplete |= NetlinkMessage.interrupted(header);
    if (type == Sys.NLMSG_DONE()) {
      asked = false;
      if (incomplete) {
        list();
        return;
      }
      forgetUnlisted();
      listing.forEach(CountDownLatch::countDown);
      listing.clear();
      if (again) {
        list();
      }
      return;
    }
    boolean present = type == Sys.RTM_NEWLINK();
    // A bridge reports changes of its members by the same messages with a family of its own.
    if ((present || type == Sys.RTM_DELLINK())
        && body.byteSize() >= ifinfomsg.sizeof()
        && ifinfomsg.ifi_family(body) == 0) {
      Link link = Link.parse(body);
      if (present) {
        listed.add(link.index());
        Link before = known.put(link.index(), link);
        if (before != null && !before.name().equals(link.name())) {
          tell(before, false);
        }
        if (!link.equals(before)) {
          tell(link, true);
        }
      } else if (known.remove(link.index()) != null) {
        tell(link, false);
      }
    }
  }

  private void forgetUnlisted() {
    for (Link link : List.copyOf(known.values())) {
      if (!listed.contains(link.index())) {
        known.remove(link.index());
        tell(link, false);
      }
    }
  }

  private void tell(Link link, boolean present) {
    try {
      listener.link(link, present);
    } catch (RuntimeException e) {
      LOG.error("listener failed for " + link, e);
    }
  }

  /// Stops, and waits for the thread. Not from the listener.
  @Override
  public void close() {
    running = false;
    wake.signal();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    socket.close();
    wake.close();
    counts.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
