package braid.host.session;

import braid.host.memory.Region;
import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserCodec;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tells another back-end about a session, as the front-end itself would after connecting to it: so
/// the other one needs to know nothing but vhost-user, whatever its version.
///
/// **Thread**: one control thread, while the session stands still.
final class SessionReplay {
  /// Where a ring was stopped for good.
  ///
  /// @param number as the front-end counts
  /// @param base   as [GuestRings#base]
  /// @param kick   stays owned by the ring
  record Halted(int number, int base, @Nullable Fd kick) {}

  private final UnixSocket to;

  SessionReplay(UnixSocket to) {
    this.to = to;
  }

  /// Sends a message that has no answer; null for a descriptor that there is not.
  void send(FrontendMessage message, @Nullable Fd... fds) {
    byte[] bytes = VhostUserCodec.encode(message, false);
    List<Fd> with = Arrays.stream(fds).filter(Objects::nonNull).toList();
    try (Arena arena = Arena.ofConfined()) {
      to.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes), with);
    }
  }

  /// What was negotiated, the guest's memory, and the settings of its rings.
  ///
  /// @param protocol features, null when none were set
  /// @param channel  for our requests, null for none
  void session(GuestRings rings, @Nullable Long protocol, @Nullable Fd channel) {
    if (protocol != null) {
      send(new SetProtocolFeatures(protocol));
    }
    if (channel != null) {
      send(new SetBackendReqFd(), channel);
    }
    if (rings.negotiated()) {
      send(new SetFeatures(rings.features()));
    }
    memory(rings.regions(), protocol == null ? 0 : protocol);
    rings.vrings().negotiated().forEach(ring -> settings(rings, ring));
  }

  private void memory(List<Region> regions, long protocolFeatures) {
    List<MemoryRegion> table = regions.stream().map(Region::described).toList();
    if (ProtocolFeature.CONFIGURE_MEM_SLOTS.in(protocolFeatures)) {
      for (int i = 0; i < table.size(); i++) {
        send(new AddMemReg(table.get(i)), regions.get(i).file());
      }
    } else if (!table.isEmpty()) {
      send(new SetMemTable(table), regions.stream().map(Region::file).toArray(Fd[]::new));
    }
  }

  /// What is set of a ring; it does not start.
  private void settings(GuestRings rings, Vring ring) {
    int index = rings.vrings().number(ring);
    if (ring.size() > 0) {
      send(new SetVringNum(index, ring.size()));
    }
    if (ring.placed()) {
      var at = ring.place(rings.format());
      send(new SetVringAddr(index, 0, at.descriptor(), at.device(), at.driver(), 0));
    }
    // The position of a ring that runs follows in start().
    if (!ring.kicked() && ring.base() != 0) {
      send(new SetVringBase(index, rings.format().toldBase(ring.base())));
    }
    if (ring.call() != null) {
      send(new SetVringCall(index, true), ring.call());
    }
    if (ring.error() != null) {
      send(new SetVringErr(index, true), ring.error());
    }
    if (ring.enabled()) {
      send(new SetVringEnable(index, true));
    }
  }

  /// Starts the rings where they were stopped.
  void start(List<Halted> halted) {
    for (Halted ring : halted) {
      send(new SetVringBase(ring.number(), ring.base()));
      send(new SetVringKick(ring.number(), ring.kick() != null), ring.kick());
    }
  }
}
