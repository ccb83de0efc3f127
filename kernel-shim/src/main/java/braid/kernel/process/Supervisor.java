package braid.kernel.process;

import braid.kernel.Fd;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The service manager that started this process and waits for its messages, as systemd does with
/// `Type=notify` (sd_notify(3)). Without one nothing is sent.
///
/// Any thread. Messages that do not arrive are not missed: the service manager notices by itself.
public final class Supervisor {
  private static final String ADDRESS = "NOTIFY_SOCKET";
  private static final int BYTES_MAX = 107;
  private static final int FIRST_PASSED = 3;
  private static final AtomicBoolean TAKEN = new AtomicBoolean();

  private final @Nullable String address;

  private Supervisor(@Nullable String address) {
    this.address = address;
  }

  /// The one of this process.
  public static Supervisor here() {
    return at(System.getenv(ADDRESS));
  }

  /// One that listens at a Unix datagram socket.
  ///
  /// @param address a path, or `@` and an abstract name; null or anything else for none
  public static Supervisor at(@Nullable String address) {
    if (address == null
        || !(address.startsWith("/") || address.startsWith("@"))
        || address.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      return new Supervisor(null);
    }
    return new Supervisor(address.replaceFirst("^@", "\0"));
  }

  /// It waits for messages.
  public boolean listens() {
    return address != null;
  }

  /// This process is the service from now on: it may have been started to replace another one.
  public void main() {
    send("MAINPID=" + ProcessHandle.current().pid());
  }

  /// The service works.
  ///
  /// @param state one line for people
  public void ready(String state) {
    send("READY=1\nSTATUS=" + state.replace('\n', ' '));
  }

  /// The service works still. To be said regularly: a service that falls silent is started again.
  public void alive() {
    send("WATCHDOG=1");
  }

  /// Asks it to keep a duplicate of a descriptor, and to pass that on when it restarts the service.
  ///
  /// @param name printable ASCII without a colon
  /// @return whether the request has reached it
  public boolean store(String name, Fd fd) {
    return address != null && Datagram.send(address, "FDSTORE=1\nFDNAME=" + name, List.of(fd));
  }

  /// Asks it to close the descriptors that it keeps under this name.
  public void removeStored(String name) {
    send("FDSTOREREMOVE=1\nFDNAME=" + name);
  }

  /// Takes the descriptors that the service manager has passed to this process, by their names
  /// (sd_listen_fds(3)). The caller owns them, and later calls find none.
  public static Map<String, Fd> takeStored() {
    String names = System.getenv("LISTEN_FDNAMES");
    String process = Long.toString(ProcessHandle.current().pid());
    Map<String, Fd> stored = new HashMap<>();
    if (names != null && process.equals(System.getenv("LISTEN_PID")) && !TAKEN.getAndSet(true)) {
      int number = FIRST_PASSED;
      for (String name : names.split(":", -1)) {
        // Unlike the passed descriptor, its duplicate is closed on exec.
        try (Fd passed = new Fd(number++)) {
          stored.computeIfAbsent(name, _ -> passed.duplicate());
        }
      }
    }
    return stored;
  }

  private void send(String message) {
    if (address != null) {
      Datagram.send(address, message, List.of());
    }
  }
}
