package braid.daemon.nic.uplink;

import braid.daemon.config.NicSpec;
import braid.daemon.nic.driver.VhostUserUplink;
import braid.daemon.nic.queues.QueueDescriptors;
import braid.daemon.nic.vtd.VfioUplink;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.Fd;
import braid.kernel.net.FrameFile;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import braid.kernel.net.Wire;
import braid.nic.XdpPort;
import braid.port.LinkState;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// What differs between the types of NIC while the node runs, with a class for each
/// [NicSpec.Kind].
///
/// **Thread**: [#open] the control thread, the others any.
public sealed interface NicType {
  /// The type of a NIC whose interfaces are known.
  static NicType of(NicSpec spec) {
    return switch (spec.kind()) {
      case TAP -> new TapNic(spec);
      case PACKET -> new PacketNic(spec);
      case MACVTAP -> new MacvtapNic(spec);
      case XDP -> new XdpNic(spec);
      case VFIO -> new VfioNic(spec);
      case VHOST_USER -> new VhostUserNic(spec);
    };
  }

  /// Opens what the frames go through; the caller owns it. After a failure nothing is left on the
  /// host.
  Wire open(Opener with);

  /// Whether the kernel has an interface of it, which reports its carrier and counts its bytes.
  boolean hasInterface();

  /// Whether the kernel or the device makes checksums and segments.
  boolean offloads();

  /// Whether a wire that is gone has to be closed before the next one can be opened.
  boolean closesBeforeReopening();

  /// What a type needs to open its wire.
  ///
  /// @param mtu         bytes of payload
  /// @param queues      how many the node would like
  /// @param linkChanged gets the link of a device without an interface, on the worker
  record Opener(
      NodeThreads threads,
      NicInterfaces interfaces,
      int mtu,
      int queues,
      Consumer<LinkState> linkChanged) {
    /// Sets the interfaces of a NIC up, and takes that back if `open` fails.
    private Wire connected(NicSpec spec, Supplier<Wire> open) {
      interfaces.connect(spec, mtu);
      try {
        return open.get();
      } catch (RuntimeException e) {
        interfaces.disconnect(spec);
        throw e;
      }
    }
  }

  /// Its frames pass the kernel's network stack. So tc can redirect them, and another process can
  /// go on with its descriptors.
  sealed interface KernelNic extends NicType {
    /// The wire that the node before this one has handed over, if it has.
    ///
    /// @param descriptors gives each one once, to be owned by the result
    Optional<FrameFile> inherit(String key, Function<String, Optional<Fd>> descriptors);

    /// Whether the host's own frames use the same interface or bridge.
    boolean sharedWithHost();

    @Override
    default boolean hasInterface() {
      return true;
    }

    @Override
    default boolean offloads() {
      return true;
    }

    @Override
    default boolean closesBeforeReopening() {
      return false;
    }
  }

  /// One of Braid's own drivers runs it.
  sealed interface DriverNic extends NicType {
    @Override
    default boolean hasInterface() {
      return false;
    }

    @Override
    default boolean offloads() {
      return true;
    }

    @Override
    default boolean closesBeforeReopening() {
      return false;
    }
  }

  /// See [NicSpec.Kind#TAP].
  record TapNic(NicSpec spec) implements KernelNic {
    /// The TAP exists only from now on, and is still to be connected.
    @Override
    public Wire open(Opener with) {
      return Tap.open(spec.interfaceName(), with.queues);
    }

    @Override
    public Optional<FrameFile> inherit(String key, Function<String, Optional<Fd>> descriptors) {
      return QueueDescriptors.tap(key, spec.interfaceName(), descriptors).map(tap -> tap);
    }

    @Override
    public boolean sharedWithHost() {
      return true;
    }
  }

  /// See [NicSpec.Kind#PACKET].
  record PacketNic(NicSpec spec) implements KernelNic {
    @Override
    public Wire open(Opener with) {
      return with.connected(
          spec,
          () -> PacketSocket.open(with.interfaces.require(spec.interfaceName()), with.queues));
    }

    @Override
    public Optional<FrameFile> inherit(String key, Function<String, Optional<Fd>> descriptors) {
      return QueueDescriptors.socket(key, spec.interfaceName(), descriptors);
    }

    @Override
    public boolean sharedWithHost() {
      return true;
    }
  }

  /// See [NicSpec.Kind#MACVTAP].
  record MacvtapNic(NicSpec spec) implements KernelNic {
    private String macvtap() {
      return String.valueOf(spec.made());
    }

    @Override
    public Wire open(Opener with) {
      return with.connected(spec, () -> Tap.of(with.interfaces.require(macvtap()), with.queues));
    }

    @Override
    public Optional<FrameFile> inherit(String key, Function<String, Optional<Fd>> descriptors) {
      return QueueDescriptors.tap(key, macvtap(), descriptors).map(tap -> tap);
    }

    @Override
    public boolean sharedWithHost() {
      return false;
    }
  }

  /// See [NicSpec.Kind#XDP].
  record XdpNic(NicSpec spec) implements NicType {
    @Override
    public Wire open(Opener with) {
      return with.connected(
          spec,
          () ->
              XdpPort.open(
                  with.interfaces.require(spec.interfaceName()),
                  () -> NodeThreads.memory(XdpPort.MEMORY_BYTES),
                  with.queues));
    }

    @Override
    public boolean hasInterface() {
      return true;
    }

    @Override
    public boolean offloads() {
      return false;
    }

    /// A queue has one AF_XDP socket.
    @Override
    public boolean closesBeforeReopening() {
      return true;
    }
  }

  /// See [NicSpec.Kind#VFIO].
  record VfioNic(NicSpec spec) implements DriverNic {
    @Override
    public Wire open(Opener with) {
      return with.connected(
          spec,
          () -> VfioUplink.open(with.threads, spec.name(), spec.interfaceName(), with.linkChanged));
    }
  }

  /// See [NicSpec.Kind#VHOST_USER].
  record VhostUserNic(NicSpec spec) implements DriverNic {
    @Override
    public Wire open(Opener with) {
      Path socket = Path.of(spec.interfaceName());
      return with.connected(
          spec, () -> VhostUserUplink.open(with.threads, spec.name(), socket, with.linkChanged));
    }
  }
}
