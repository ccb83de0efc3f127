package braid.cli.resolver;

import braid.port.thread.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;

/// Gives the JVM of a node a [BoundedResolver], which thus applies to libraries too. Other commands
/// keep the system's resolver. Any thread.
public final class NodeResolver extends InetAddressResolverProvider {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private static volatile boolean enabled;

  /// For the JVM's service loader.
  public NodeResolver() {}

  /// Makes this process a node's. It has no effect after the first lookup.
  public static void enable() {
    enabled = true;
  }

  /// Looks up the host's own name in the background. JGroups does that when it is loaded, although
  /// it needs no answer here, and then has less or nothing to wait for.
  public static void prefetchOwnName() {
    Threads.daemon(
            "braid-resolver",
            () -> {
              try {
                InetAddress.getLocalHost();
              } catch (UnknownHostException _) {
                // The host need not have a name that resolves.
              }
            })
        .start();
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    InetAddressResolver system = configuration.builtinResolver();
    return enabled ? new BoundedResolver(system, PATIENCE) : system;
  }

  @Override
  public String name() {
    return "braid";
  }
}
