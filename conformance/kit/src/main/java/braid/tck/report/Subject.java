package braid.tck.report;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A back-end under test.
///
/// @param socket         where it listens
/// @param patienceMillis how long to wait for a reaction
/// @param echo           it sends each frame back to the guest it came from; some cases need that
/// @param far            another of its sockets, whose guest gets what this one sends and the other
///                       way round, null when there is none
/// @param mac            the guest's address, as a number whose highest byte comes first
/// @param peer           destination of its frames
/// @param connector      how its sessions begin
/// @param farTap         the TAP to which the back-end forwards its frames, null when there is none
/// @param observer       learns what the kit's sessions at `socket` use, from any thread
public record Subject(
    Path socket,
    int patienceMillis,
    boolean echo,
    @Nullable Path far,
    long mac,
    long peer,
    Connector connector,
    @Nullable String farTap,
    Consumer<Coverage> observer) {
  /// A back-end whose far end, if it has one, is a socket.
  public Subject(
      Path socket,
      int patienceMillis,
      boolean echo,
      @Nullable Path far,
      long mac,
      long peer,
      Connector connector) {
    this(socket, patienceMillis, echo, far, mac, peer, connector, null, _ -> {});
  }

  /// One socket.
  public Subject(Path socket, int patienceMillis, boolean echo, long mac, long peer) {
    this(socket, patienceMillis, echo, null, mac, peer, Connector.DIRECT);
  }

  /// A back-end that lets any address through.
  public Subject(Path socket, int patienceMillis, boolean echo) {
    this(socket, patienceMillis, echo, 0x0200_0000_0000L, 0xffff_ffff_ffffL);
  }

  /// The same back-end, with another socket at the far end.
  public Subject withFar(Path other) {
    return new Subject(socket, patienceMillis, false, other, mac, peer, connector, null, observer);
  }

  /// The same back-end, with a TAP at the far end. The back-end holds the TAP's descriptor, and the
  /// interface need exist only during a session.
  ///
  /// @param interfaceName in the network namespace of the thread that runs the tests
  public Subject withFarTap(String interfaceName) {
    return new Subject(
        socket, patienceMillis, false, null, mac, peer, connector, interfaceName, observer);
  }

  /// The same back-end, reached in another way.
  public Subject by(Connector other) {
    return new Subject(socket, patienceMillis, echo, far, mac, peer, other, farTap, observer);
  }

  /// The same back-end, with another patience.
  public Subject patient(int millis) {
    return new Subject(socket, millis, echo, far, mac, peer, connector, farTap, observer);
  }

  /// The same back-end, with another observer.
  public Subject observedBy(Consumer<Coverage> other) {
    return new Subject(socket, patienceMillis, echo, far, mac, peer, connector, farTap, other);
  }

  /// The far end as a subject of its own, with another address.
  ///
  /// @throws NotApplicable when there is none
  public Subject farEnd() {
    if (far == null) {
      throw new NotApplicable("no far end");
    }
    return new Subject(
        /* socket= */ far, patienceMillis, false, /* far= */ socket, mac + 1, peer, connector);
  }
}
