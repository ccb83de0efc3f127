package braid.daemon.frontend;

import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.Tap;
import braid.kernel.process.Supervisor;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The descriptor of the front-end's TAP in the service manager's store. It is there while the
/// kernel forwards the TAP's frames. The TAP then keeps its carrier when this process dies, which
/// the redirects need, and they go on forwarding until the next process takes over.
///
/// **Thread**: the control thread; [#stored] any.
public final class StoredTap implements AutoCloseable {
  private final Supervisor supervisor;
  private final boolean inherited;

  /// The interface's name, which is also that of the stored descriptor.
  private String name = "";

  /// Our duplicate. The TAP cannot be opened again while the service manager holds it, and that
  /// one lets go only some time after our request.
  private @Nullable Fd duplicate;

  /// The file of which [#duplicate] was made; null for an inherited one.
  private @Nullable Tap source;

  private volatile boolean stored;

  /// Takes what the service manager has passed to a front-end. Other nodes never store anything.
  public static StoredTap of(NodeConfig config) {
    return Optional.ofNullable(config.frontEnd())
        .flatMap(spec -> config.guests().stream().filter(spec::presents).findFirst())
        .map(guest -> new StoredTap(Supervisor.here(), Supervisor.takeStored(), guest.tap()))
        .orElseGet(() -> new StoredTap(Supervisor.at(null), Map.of(), ""));
  }

  /// @param passed what the service manager has passed to this process; now owned by this
  /// @param tap    the name of the front-end's interface
  private StoredTap(Supervisor supervisor, Map<String, Fd> passed, String tap) {
    this.supervisor = supervisor;
    for (Map.Entry<String, Fd> entry : passed.entrySet()) {
      if (entry.getKey().equals(tap) && attached(entry.getValue(), tap)) {
        name = tap;
        duplicate = entry.getValue();
        stored = true;
      } else {
        supervisor.removeStored(entry.getKey());
        entry.getValue().close();
      }
    }
    this.inherited = stored;
  }

  /// A descriptor outlives an interface that is deleted.
  private static boolean attached(Fd fd, String name) {
    try (Fd probe = fd.duplicate()) {
      Tap.of(probe, name);
      return true;
    } catch (LinuxException _) {
      return false;
    }
  }

  /// Whether the previous process has left the kernel forwarding.
  public boolean inherited() {
    return inherited;
  }

  /// Whether the kernel would go on forwarding if this process died now.
  public boolean stored() {
    return stored;
  }

  /// Whether it has a descriptor of this guest's TAP.
  public boolean holds(GuestSpec guest) {
    return duplicate != null && name.equals(guest.tap()) && attached(duplicate, name);
  }

  /// A descriptor of this guest's TAP, owned by the caller; empty if the TAP has to be opened.
  Optional<Fd> descriptor(GuestSpec guest) {
    return Optional.ofNullable(duplicate).filter(_ -> holds(guest)).map(Fd::duplicate);
  }

  /// Stores the descriptor, or takes it out of the store. A TAP with several queues is not stored.
  ///
  /// @param tap       stays the caller's
  /// @param offloaded whether the kernel forwards its frames
  void follow(Tap tap, boolean offloaded) {
    if (source != null && !source.equals(tap)) {
      close();
    }
    source = tap;
    if (!offloaded || tap.queues().size() > 1 || !supervisor.listens()) {
      remove();
    } else if (!stored) {
      Fd fd = duplicate == null ? tap.fd().duplicate() : duplicate;
      duplicate = fd;
      name = tap.name();
      stored = supervisor.store(name, fd);
    }
  }

  private void remove() {
    if (stored) {
      stored = false;
      supervisor.removeStored(name);
    }
  }

  /// Lets the TAP lose its carrier when its guest closes it.
  @Override
  public void close() {
    remove();
    if (duplicate != null) {
      duplicate.close();
      duplicate = null;
    }
  }
}
