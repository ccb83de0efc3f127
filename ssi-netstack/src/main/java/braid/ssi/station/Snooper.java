package braid.ssi.station;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.clients.NeighbourMessage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Adds to a [StationTable] what frames show beyond their source MAC: IP addresses, and the use of
/// IGMP and MLD. Frames are tagged as on the LAN.
///
/// **Thread**: the worker's.
public final class Snooper {
  private final StationTable table;
  private final NeighbourMessage said = new NeighbourMessage();

  /// For the stations of `table`.
  public Snooper(StationTable table) {
    this.table = table;
  }

  /// Reads a frame that a station sends to the LAN.
  public void sent(Frame frame, long now) {
    boolean group = Ethernet.group(frame.mac(Ethernet.DESTINATION));
    boolean states = states(frame);
    if (!group && !states) {
      return;
    }
    int segment = Segments.of(frame);
    Station station = table.station(Station.key(segment, frame.mac(Ethernet.SOURCE)), now);
    PortStations port = station == null ? null : station.port;
    if (station == null || port == null) {
      return;
    }
    if (!states) {
      port.listeners.read(frame, port.inside(segment));
    } else if (said.stated() == station.mac()) {
      table.bindings.bind(port, station, said.speakerHigh(), said.speakerLow());
    }
  }

  /// Reads a frame of a station of the LAN: an IP address that it states is no longer ours.
  public void received(Frame frame) {
    if (states(frame)) {
      table.bindings.unbind(Segments.of(frame), said.speakerHigh(), said.speakerLow());
    }
  }

  /// Reads ARP or neighbour discovery; most frames are IPv4, and end here at once.
  private boolean states(Frame frame) {
    return Ethernet.type(frame) != Ethernet.TYPE_IPV4 && said.read(frame, false);
  }

  /// Whether the station has stated this address as its own, and nobody else since.
  ///
  /// @param high the first half of an IPv6 address, or of a mapped IPv4 address
  public boolean holds(int segment, long mac, long high, long low) {
    return table.bindings.holder(segment, high, low) == Station.key(segment, mac);
  }

  /// The IP addresses of all stations; allocates.
  public List<StationAddress> addresses(long now) {
    List<StationAddress> all = new ArrayList<>();
    for (PortStations port : table.ports) {
      for (IpBindings.Binding binding : port.bindings) {
        Station station = table.station(binding.station, now);
        if (station != null) {
          all.add(new StationAddress(station.mac(), station.segment(), address(binding)));
        }
      }
    }
    return all;
  }

  private static InetAddress address(IpBindings.Binding binding) {
    try {
      // A mapped address becomes an Inet4Address.
      return InetAddress.getByAddress(
          ByteBuffer.allocate(16).putLong(binding.high).putLong(binding.low).array());
    } catch (UnknownHostException e) {
      throw new AssertionError(e); // only for another length
    }
  }
}
