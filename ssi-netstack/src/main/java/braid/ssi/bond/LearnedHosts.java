package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.station.PortStations;
import braid.ssi.station.Segments;
import braid.ssi.station.StationPort;
import braid.ssi.station.StationTable;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The hosts behind a bond without a switch: one with a fixed address, and the stations whose
/// frames it forwards. As at a switch, those are learned from their frames. They are forgotten
/// after 300 s without one, and when they send from the LAN.
///
/// **Thread**: the worker's. It serves one bond.
public final class LearnedHosts implements LocalAddresses {
  final StationTable table;
  private @Nullable PortStations fixed;
  private @Nullable PortStations learned;
  private long first;

  /// @param seed for the table's hash; unknown to the stations
  public LearnedHosts(long seed) {
    table = new StationTable(4 * StationTable.PORT_QUOTA, SwitchConfig.DEFAULT.ageNanos(), seed);
  }

  /// @param upper the bond's upper side
  void attach(StationPort upper) {
    fixed = table.add(upper);
    learned = table.add(upper);
  }

  /// Sets the fixed address, once the bond is made.
  ///
  /// @param now nanoseconds on the worker's clock
  public void fix(long mac, long now) {
    Macs.check(mac);
    first = mac;
    table.configure(Objects.requireNonNull(fixed), new long[] {mac}, 0, now);
  }

  /// Reads the first of `count` frames from one source that go to the LAN.
  void sent(Frame frame, int count, long now) {
    long source = frame.mac(Ethernet.SOURCE);
    PortStations port = source == first ? fixed : learned;
    if (port != null && Macs.station(source)) {
      table.seen(port, Segments.of(frame), source, count, now);
    }
  }

  /// Reads a frame of the LAN that is none of the hosts' own.
  void received(Frame frame, long now) {
    if (table.learned() > 0) {
      table.expire(now);
      table.seenOnLan(Segments.of(frame), frame.mac(Ethernet.SOURCE), now);
    }
  }

  @Override
  public boolean contains(long mac) {
    return mac == first || (table.learned() > 0 && table.contains(mac));
  }

  @Override
  public boolean presumes(long mac) {
    return contains(mac) || table.agedOut(mac);
  }

  @Override
  public long first() {
    return first;
  }
}
