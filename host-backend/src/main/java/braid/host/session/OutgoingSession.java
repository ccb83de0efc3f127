package braid.host.session;

import braid.kernel.socket.UnixSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A session on its way to another process, which replaces this one.
///
/// **Order**: [#connection], [#tell]; the guest's rings still run, and its front-end waits for all
/// answers but those to IOTLB messages. Until then it can [#stay]. Then [#silence], [#stop],
/// [#start], and [#leave].
///
/// **Thread**: one control thread; the session's own calls [#share].
@SuppressWarnings("exports") // only the node uses the members with internal types
public final class OutgoingSession {
  private static final long PATIENCE_SECONDS = 2;

  private final VhostUserSession session;
  private final List<SessionReplay.Halted> halted = new ArrayList<>();
  private final CompletableFuture<Optional<UnixSocket>> connection = new CompletableFuture<>();
  private final CompletableFuture<Boolean> decision = new CompletableFuture<>();

  private volatile @Nullable SharedConnection shared;

  OutgoingSession(VhostUserSession session) {
    this.session = session;
  }

  /// The session's thread: the connection is free for the other process.
  ///
  /// @param free empty when the front-end has hung up; so is the result then
  Optional<SharedConnection> share(Optional<UnixSocket> free) {
    Optional<SharedConnection> made = free.map(socket -> new SharedConnection(socket, decision));
    shared = made.orElse(null);
    connection.complete(free);
    return made;
  }

  /// The connection to the front-end, once everything that came was answered.
  ///
  /// @return empty when the front-end has hung up, or is in the middle of a message
  public Optional<UnixSocket> connection() {
    try {
      return connection.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException _) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /// Tells the other process all that the front-end has said, but for where the rings stand.
  ///
  /// @return false while the guest is being migrated, which only this process can go on with
  public boolean tell(UnixSocket to) {
    return session.tell(new SessionReplay(to));
  }

  /// Takes no more frames from the guest: they wait in its memory. There is no way back.
  public void silence() {
    halted.addAll(session.rings().halt(true));
  }

  /// Stops all of the guest's rings. Frames for it are dropped from now on, so [#silence] all
  /// guests before.
  ///
  /// @return the orders of its driver that hold, for [IncomingSession#orders]
  public List<byte[]> stop() {
    silence();
    SharedConnection both = shared;
    if (both != null) {
      both.stopReading();
    }
    halted.addAll(session.rings().halt(false));
    return session.rings().standingOrders();
  }

  /// Tells the other process where the rings stand: it starts them.
  public void start(UnixSocket to) {
    new SessionReplay(to).start(halted);
  }

  /// The session goes on here.
  public void stay() {
    decision.complete(true);
  }

  /// The other process has the session; here it ends without a word to the front-end.
  public void leave() {
    session.forget();
    decision.complete(false);
  }
}
