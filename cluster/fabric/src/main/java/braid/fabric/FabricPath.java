package braid.fabric;

import java.net.InetSocketAddress;

/// One way to reach another node.
///
/// @param address where that node's fabric listens
/// @param links   names the interfaces at both ends. Paths with equal names fail together, so only
///                one of them is kept connected
/// @param rank    a session moves to a working path with a lower rank than the one it uses
public record FabricPath(InetSocketAddress address, String links, int rank) {
  /// Most paths of one session.
  public static final int MAX = 8;

  /// The rank of a path that is never dialled, for a session that has no other.
  public static final int EXCLUDED = Integer.MAX_VALUE - 1;

  /// What a session does with a path.
  public enum Use {
    /// It carries the session.
    ACTIVE,
    /// It is connected and answers probes.
    STANDBY,
    /// It is not tried yet, or not needed because another path over the same links works.
    UNUSED,
    /// The last attempt failed; it is tried again.
    FAILED
  }

  /// A path as a session last found it.
  ///
  /// @param fault why it is [Use#FAILED], otherwise empty
  public record Status(FabricPath path, Use use, String fault) {
    /// It carries the session or could do so at once.
    public boolean works() {
      return use == Use.ACTIVE || use == Use.STANDBY;
    }
  }
}
