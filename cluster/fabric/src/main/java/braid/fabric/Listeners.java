package braid.fabric;

import braid.port.text.Failures;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The listening sockets of a fabric, one for each address: a wildcard socket would also accept on
/// addresses that the operator left out.
///
/// **Thread**: any but an I/O thread; changes wait for the kernel.
final class Listeners implements AutoCloseable {
  private final ServerBootstrap bootstrap;
  private final Map<InetSocketAddress, Channel> open = new LinkedHashMap<>();
  private volatile List<InetSocketAddress> addresses = List.of();
  private boolean closed;

  Listeners(ServerBootstrap bootstrap) {
    this.bootstrap = bootstrap;
  }

  /// Where it listens, oldest first, with the ports that the kernel chose; does not wait.
  List<InetSocketAddress> addresses() {
    return addresses;
  }

  /// Listens at these addresses and no others. Connections that were accepted go on.
  ///
  /// @return the addresses that cannot be used, with the reason
  synchronized Map<InetSocketAddress, String> listenAt(Collection<InetSocketAddress> wanted) {
    open.forEach((at, channel) -> {
      if (!wanted.contains(at)) {
        channel.close().awaitUninterruptibly();
      }
    });
    open.keySet().retainAll(wanted);
    Map<InetSocketAddress, String> failures = new LinkedHashMap<>();
    for (InetSocketAddress at : wanted) {
      if (!closed && !open.containsKey(at)) {
        ChannelFuture bound = bootstrap.bind(at).awaitUninterruptibly();
        if (bound.isSuccess()) {
          open.put(at, bound.channel());
        } else {
          failures.put(at, Failures.words(bound.cause()));
        }
      }
    }
    addresses = open.values().stream().map(at -> (InetSocketAddress) at.localAddress()).toList();
    return failures;
  }

  @Override
  public synchronized void close() {
    closed = true;
    listenAt(List.of());
  }
}
