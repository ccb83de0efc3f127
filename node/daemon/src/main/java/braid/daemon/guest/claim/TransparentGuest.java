package braid.daemon.guest.claim;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.hold.DelayedReceiver;
import braid.port.wrap.ThroughPort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Connects the devices of one transparent guest to their switch ports, as the claims require.
///
/// | | one added device | one for each NIC |
/// |---|---|---|
/// | a claimed device uses | the switch port of the kernel's NIC | its own |
/// | the kernel's NIC then receives | nothing | unicast for the addresses that it holds |
///
/// The kernel's NIC may always send. With a shared port, the switch sees one guest with one set of
/// addresses and one rate, and the LAN does not notice a change of the path.
///
/// **Thread**: the worker.
public final class TransparentGuest implements DelayedReceiver {
  final List<ClaimPort> devices = new ArrayList<>();
  int claims;
  int tag;
  private @Nullable Port kernelPort;
  private BooleanSupplier kernelReady = () -> false;

  /// A guest without devices.
  public TransparentGuest() {}

  /// Whether it has no [ClaimPort].
  public boolean unused() {
    return devices.isEmpty();
  }

  /// The latest delay of its devices, any of which may take the frames of a shared switch port.
  /// Unlike a single device's, only the worker may ask for it.
  @Override
  public long delayedUntil() {
    long latest = NEVER;
    for (int i = 0; i < devices.size(); i++) {
      latest = Math.max(latest, DelayedReceiver.of(devices.get(i).inner()).delayedUntil());
    }
    return latest;
  }

  private boolean claimed() {
    return claims > 0;
  }

  /// The port for the cable of the kernel's NIC.
  ///
  /// @param shared the added device uses `switchPort` too
  /// @param ready whether that NIC has a driver
  public Port connectKernelNic(Port switchPort, boolean shared, BooleanSupplier ready) {
    kernelPort = switchPort;
    kernelReady = ready;
    return new KernelNicEnd(switchPort, shared);
  }

  /// The port for the cable of an added device.
  ///
  /// @param switchPort null if it shares that of the kernel's NIC
  public Port connectAddedDevice(ClaimPort claim, @Nullable Port switchPort) {
    return new AddedDeviceEnd(claim, switchPort);
  }

  void disconnectKernelNic() {
    kernelPort = null;
  }

  /// The switch port of the kernel's NIC; null while that is refused or has no driver. The cluster
  /// checks the guest's address at that NIC, so no other device may send without it.
  @Nullable Port admitted() {
    return kernelReady.getAsBoolean() ? kernelPort : null;
  }

  private static void release(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      frames[i].release();
    }
  }

  private final class KernelNicEnd extends ThroughPort {
    private final boolean shared;

    KernelNicEnd(Port switchPort, boolean shared) {
      super(switchPort);
      this.shared = shared;
    }

    @Override
    public int receive(Frame[] into, int max) {
      if (!claimed()) {
        return super.receive(into, max);
      }
      int got = shared ? 0 : super.receive(into, max);
      int kept = 0;
      for (int i = 0; i < got; i++) {
        if (Ethernet.group(into[i].mac(Ethernet.DESTINATION))) {
          into[i].release();
        } else {
          into[kept++] = into[i];
        }
      }
      return kept;
    }

    @Override
    public boolean arm() {
      return !(shared && claimed()) && super.arm();
    }
  }

  private final class AddedDeviceEnd implements Port {
    private final ClaimPort claim;
    private final @Nullable Port own;

    AddedDeviceEnd(ClaimPort claim, @Nullable Port own) {
      this.claim = claim;
      this.own = own;
    }

    private @Nullable Port source() {
      return own == null && claim.claimed() ? kernelPort : own;
    }

    /// After a release the addresses are back at the kernel's NIC, and late frames leave there.
    private @Nullable Port target() {
      if (own != null && claim.claimed()) {
        return own;
      }
      return claim.maySend() ? admitted() : null;
    }

    @Override
    public int receive(Frame[] into, int max) {
      Port source = source();
      if (source == null) {
        return 0;
      }
      if (claim.claimed()) {
        return source.receive(into, max);
      }
      release(into, source.receive(into, into.length));
      return 0;
    }

    @Override
    public void send(Frame[] frames, int count) {
      Port target = target();
      // The batch that changes the claim was read for the room of another target.
      int taken = target == null ? 0 : Math.min(count, target.room());
      for (int i = taken; i < count; i++) {
        claim.unclaimed.add(1);
        frames[i].release();
      }
      if (target != null && taken > 0) {
        target.send(frames, taken);
      }
    }

    @Override
    public int room() {
      Port target = target();
      return target == null ? Cable.BATCH : target.room();
    }

    @Override
    public void flush() {
      if (own != null) {
        own.flush();
      }
    }

    @Override
    public boolean arm() {
      Port source = source();
      return source != null && source.arm();
    }

    @Override
    public long deadline() {
      return own == null ? Long.MAX_VALUE : own.deadline();
    }

    @Override
    public LinkState link() {
      Port target = target();
      return target == null ? LinkState.DOWN : target.link();
    }

    @Override
    public String name() {
      return claim.name();
    }

    @Override
    public PortCounters counters() {
      return claim.counters();
    }
  }
}
