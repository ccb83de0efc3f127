package braid.host.session;

import braid.host.NetDevice;
import braid.port.LinkState;
import braid.virtio.ProtocolException;
import braid.virtio.net.NetConfig;
import braid.virtio.vhostuser.Octets;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The configuration space that a session's front-end sees: that of the card, with what this
/// session has changed in it. **Thread**: the setters any, the rest the session's control thread.
final class ConfigSpace {
  private static final int BYTES = 256;

  private final Owner owner;
  private int mtu;
  private volatile boolean announcing;
  private volatile long address;
  private @Nullable LinkState linkRead;

  ConfigSpace(Owner owner) {
    this.owner = owner;
    this.mtu = owner.device().mtu();
    this.address = owner.device().mac();
  }

  /// GET_CONFIG.
  VhostUserReply read(int offset, int size, int flags) throws ProtocolException {
    if (size == 0 || offset + size > BYTES) {
      throw new ProtocolException(
          "VHOST_USER_GET_CONFIG", size + " bytes at " + offset + " of " + BYTES);
    }
    NetDevice card = owner.device();
    LinkState link = owner.link();
    linkRead = link;
    byte[] space = Arrays.copyOf(card.config(address, link, announcing, mtu), BYTES);
    return new VhostUserReply.Config(
        offset, flags, Octets.of(Arrays.copyOfRange(space, offset, offset + size)));
  }

  /// Whether the link has changed since the front-end last read it; false if it never has.
  boolean linkChangedSinceRead() {
    return linkRead != null && !linkRead.equals(owner.link());
  }

  /// NET_SET_MTU.
  void mtu(int bytes) throws ProtocolException {
    if (bytes < NetConfig.MTU_MIN || bytes > owner.device().mtu()) {
      throw new ProtocolException(
          "VHOST_USER_NET_SET_MTU", "MTU " + bytes + ", at most " + owner.device().mtu());
    }
    mtu = bytes;
  }

  int mtu() {
    return mtu;
  }

  /// The guest is asked to announce itself, or has done so.
  void announcing(boolean on) {
    announcing = on;
  }

  /// The driver has changed its address.
  void address(long mac) {
    address = mac;
  }
}
