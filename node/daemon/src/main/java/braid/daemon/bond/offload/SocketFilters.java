package braid.daemon.bond.offload;

import braid.kernel.LinuxException;
import braid.kernel.bpf.OffloadPrograms;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.net.PacketSocket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps offloaded frames out of the node's packet sockets, which see each frame before tc does.
///
/// A socket must never drop what no redirect takes. So [#narrow] comes before a change of the
/// redirects and [#widen] after it, and a frame in between may arrive twice.
///
/// **Thread**: one at a time.
final class SocketFilters {
  private final Map<PacketSocket, List<Station>> dropped = new HashMap<>();

  /// Lets the sockets receive again for all stations that these guests no longer offload.
  void narrow(Collection<GuestRedirects> guests) {
    Map<PacketSocket, List<Station>> wanted = wanted(guests);
    for (Map.Entry<PacketSocket, List<Station>> entry : Map.copyOf(dropped).entrySet()) {
      List<Station> kept = new ArrayList<>(entry.getValue());
      kept.retainAll(wanted.getOrDefault(entry.getKey(), List.of()));
      try {
        set(entry.getKey(), kept);
      } catch (LinuxException _) {
        set(entry.getKey(), List.of()); // the shortest filter needs the least memory
      }
    }
  }

  /// Lets the sockets drop all that these guests offload. The guests of a socket for which the
  /// kernel refuses that have failed.
  void widen(Collection<GuestRedirects> guests, long now) {
    for (Map.Entry<PacketSocket, List<Station>> entry : wanted(guests).entrySet()) {
      try {
        set(entry.getKey(), entry.getValue());
      } catch (LinuxException e) {
        guests.stream()
            .filter(guest -> entry.getKey().equals(socketOf(guest)))
            .forEach(guest -> guest.fail(e, now));
      }
    }
  }

  private static @Nullable PacketSocket socketOf(GuestRedirects guest) {
    Uplink uplink = guest.uplink();
    return uplink == null ? null : uplink.socket();
  }

  private static Map<PacketSocket, List<Station>> wanted(Collection<GuestRedirects> guests) {
    Map<PacketSocket, List<Station>> wanted = new HashMap<>();
    for (GuestRedirects guest : guests) {
      PacketSocket socket = socketOf(guest);
      if (socket != null) {
        wanted.computeIfAbsent(socket, _ -> new ArrayList<>()).addAll(guest.stations());
      }
    }
    return wanted;
  }

  private void set(PacketSocket socket, List<Station> stations) {
    if (stations.equals(dropped.getOrDefault(socket, List.of()))) {
      return;
    }
    if (stations.isEmpty()) {
      socket.prefilter(List.of());
      dropped.remove(socket);
    } else {
      socket.prefilter(OffloadPrograms.dropTo(stations));
      dropped.put(socket, stations);
    }
  }
}
