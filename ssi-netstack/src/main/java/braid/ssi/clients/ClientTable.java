package braid.ssi.clients;

import braid.ssi.placement.Flow;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The clients of the hosts behind a bond: one for each station and each IP address of a host that
/// it sends to.
///
/// When the table is full, a new client replaces one that is idle and was given no alias. So
/// invented stations displace no client that matters. A look-up reads the whole table; only ARP,
/// neighbour discovery and sampled packets need one.
public final class ClientTable {
  private static final int FIRST = 16;

  private final int capacity;
  private Client[] clients = {};
  private int size;
  private int hand;

  /// @param capacity most clients
  public ClientTable(int capacity) {
    this.capacity = capacity;
  }

  public int size() {
    return size;
  }

  public Client get(int i) {
    return clients[i];
  }

  /// Returns an array that has the clients in its first [#size] places, until the next change.
  public Flow[] flows() {
    return clients;
  }

  /// The station of a statement, null when it is not known.
  public @Nullable Client find(NeighbourMessage said) {
    for (int i = 0; i < size; i++) {
      if (clients[i].is(said)) {
        return clients[i];
      }
    }
    return null;
  }

  /// Returns the sender of an IP packet to `host`; null if it is not known.
  ///
  /// @param routed the packet may be for a network behind the host, so any of its addresses matches
  public @Nullable Client sender(NeighbourMessage packet, long host, boolean routed) {
    Client other = null;
    for (int i = 0; i < size; i++) {
      Client client = clients[i];
      if (client.mac == packet.mac && client.host() == host && client.vlan == packet.vlan) {
        if (client.sendsTo(packet.vlan, packet.hostHigh, packet.hostLow)) {
          return client;
        }
        boolean sameFamily =
            client.ipv6() == NeighbourMessage.ipv6(packet.hostHigh, packet.hostLow);
        other = routed && other == null && sameFamily ? client : other;
      }
    }
    return other;
  }

  /// Adds the station of a statement or a packet, which is not in the table.
  ///
  /// @param host the MAC of the host that it sends to
  /// @return null when there is no place
  public @Nullable Client add(NeighbourMessage said, long host, long now) {
    Client client = size < capacity ? free() : replaceable();
    if (client != null) {
      client.begin(said, host, now);
    }
    return client;
  }

  private Client free() {
    if (size == clients.length) {
      int more = Math.min(capacity, Math.max(FIRST, 2 * size));
      clients = Arrays.copyOf(clients, more);
      for (int i = size; i < more; i++) {
        clients[i] = new Client();
      }
    }
    return clients[size++];
  }

  private @Nullable Client replaceable() {
    for (int i = 0; i < size; i++) {
      hand = hand + 1 < size ? hand + 1 : 0;
      if (clients[hand].replaceable()) {
        return clients[hand];
      }
    }
    return null;
  }

  /// Removes one; the last takes its place.
  public void remove(int i) {
    Client gone = clients[i];
    clients[i] = clients[--size];
    clients[size] = gone;
  }

  /// Forgets the clients that another MAC address has had for the IP address in a statement, so
  /// that they are told nothing more about it.
  ///
  /// @param said was read from its speaker's view
  public void claimed(NeighbourMessage said) {
    for (int i = size - 1; i >= 0; i--) {
      Client client = clients[i];
      if (client.sendsTo(said.vlan, said.high, said.low) && client.host() != said.stated()) {
        remove(i);
      }
    }
  }
}
