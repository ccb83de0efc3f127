package braid.cli.resolver;

import braid.port.thread.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Looks host names up in the background, and limits the wait for them. A lookup that is late or
/// fails gives the name's last addresses. After a late one, nobody waits for that name until a
/// lookup has been in time again.
///
/// **Thread**: any.
final class BoundedResolver implements InetAddressResolver {
  /// The most names that are remembered; the one that was not asked for longest gives way.
  private static final int NAMES_MAX = 4096;

  private static final class Name {
    volatile List<InetAddress> addresses = List.of();
    boolean running;
    boolean slow;

    /// Completes when the present lookup has ended or is late.
    CompletableFuture<Boolean> inTime = CompletableFuture.completedFuture(true);
  }

  private final InetAddressResolver system;
  private final Duration patience;
  private final SequencedMap<String, Name> names = new LinkedHashMap<>();

  BoundedResolver(InetAddressResolver system, Duration patience) {
    this.system = system;
    this.patience = patience;
  }

  @Override
  public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
      throws UnknownHostException {
    List<InetAddress> found = begin(host, policy).join().addresses;
    if (found.isEmpty()) {
      throw new UnknownHostException(host + ": the name is unknown, or no name server answers");
    }
    return found.stream();
  }

  private synchronized CompletableFuture<Name> begin(String host, LookupPolicy policy) {
    Name name = names.getOrDefault(host, new Name());
    names.putLast(host, name);
    if (names.size() > NAMES_MAX) {
      names.pollFirstEntry();
    }
    if (!name.running) {
      name.running = true;
      name.inTime =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(false, patience.toNanos(), TimeUnit.NANOSECONDS);
      // A virtual thread would hold its carrier while the C library waits.
      Threads.daemon("braid-resolver", () -> lookUp(host, policy, name)).start();
    }
    return name.slow ? CompletableFuture.completedFuture(name) : name.inTime.thenApply(_ -> name);
  }

  private void lookUp(String host, LookupPolicy policy, Name name) {
    try {
      name.addresses = system.lookupByName(host, policy).toList();
    } catch (UnknownHostException _) {
      // Java does not tell a name that is gone from a name server that is out of reach.
    } finally {
      synchronized (this) {
        name.running = false;
        name.slow = !name.inTime.complete(true);
      }
    }
  }

  @Override
  public String lookupByAddress(byte[] address) throws UnknownHostException {
    return system.lookupByAddress(address);
  }
}
