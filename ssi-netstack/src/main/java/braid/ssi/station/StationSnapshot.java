package braid.ssi.station;

import braid.port.Ethernet;
import braid.ssi.wire.Macs;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// One port's part of a [StationTable] as bytes, for the port that replaces it: after a change of
/// its settings, in another switch, or in another process.
///
/// **Layout**, big-endian: three lists, each a 32-bit count and its items. Later versions may
/// append more. A key has 16 bits of segment ([PortStations#inside]) and 48 of MAC.
///
/// | list | item |
/// |---|---|
/// | stations | key; milliseconds since its last frame, 32 bits |
/// | IP addresses | key of the holder; address, 128 bits |
/// | queries | a byte of [GroupListeners#queries] |
///
/// **Thread**: the worker's.
public final class StationSnapshot {
  private static final long MS = 1_000_000;
  private static final int STATION_BYTES = 12;
  private static final int BINDING_BYTES = 24;

  private StationSnapshot() {}

  /// What is known behind `port`.
  public static byte[] save(StationTable table, PortStations port, long now) {
    byte[] queries = port.listeners.queries.toByteArray();
    int items = port.stations.size() * STATION_BYTES + port.bindings.size() * BINDING_BYTES;
    ByteBuffer out = ByteBuffer.allocate(3 * Integer.BYTES + items + queries.length);
    out.putInt(port.stations.size());
    for (Station station : port.stations) {
      // A guarded address of a port without a guest is no station.
      boolean here = station.guarded ? table.present(station, now) : !table.expired(station, now);
      long idle = station.guarded ? 0 : (now - station.seenAt) / MS;
      out.putLong(here ? inside(port, station.key) : 0);
      out.putInt((int) Math.min(Integer.MAX_VALUE, idle));
    }
    out.putInt(port.bindings.size());
    for (IpBindings.Binding binding : port.bindings) {
      out.putLong(inside(port, binding.station)).putLong(binding.high).putLong(binding.low);
    }
    return out.putInt(queries.length).put(queries).array();
  }

  private static long inside(PortStations port, long key) {
    return Station.key(port.inside((int) (key >>> 48)), key & Ethernet.BROADCAST);
  }

  /// Adds what was saved to `port`, as far as its settings allow it and nothing newer is known.
  ///
  /// @throws IllegalArgumentException when the bytes end too early; what came before is restored
  public static void restore(StationTable table, PortStations port, byte[] saved, long now) {
    ByteBuffer in = ByteBuffer.wrap(saved);
    try {
      for (int i = in.getInt(); i > 0; i--) {
        station(table, port, outside(port, in.getLong()), Math.max(0, in.getInt()) * MS, now);
      }
      for (int i = in.getInt(); i > 0; i--) {
        binding(table, port, table.station(outside(port, in.getLong()), now), in);
      }
      byte[] queries = new byte[Math.clamp(in.getInt(), 0, 2 * Segments.COUNT / Byte.SIZE)];
      in.get(queries);
      port.listeners.queries.or(BitSet.valueOf(queries));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the saved stations end too early", e);
    }
  }

  private static long outside(PortStations port, long key) {
    return Station.key(port.outside((int) (key >>> 48)), key & Ethernet.BROADCAST);
  }

  private static void station(
      StationTable table, PortStations port, long key, long idleNanos, long now) {
    int segment = (int) (key >>> 48);
    long mac = key & Ethernet.BROADCAST;
    boolean allowed =
        Macs.station(mac)
            && segment < Segments.COUNT
            && port.port().carries(segment)
            && table.guardedIn(segment, mac) == (port.guarded.length > 0 ? port : null);
    Station known = table.station(key, now);
    if (allowed && known != null) {
      known.reservedOnly = false;
    }
    Station station = allowed && known == null ? table.learn(port, key, now) : null;
    if (station != null) {
      table.backdate(station, now - idleNanos);
    }
  }

  private static void binding(
      StationTable table, PortStations port, @Nullable Station holder, ByteBuffer in) {
    long high = in.getLong();
    long low = in.getLong();
    if (holder != null
        && holder.port == port
        && table.bindings.holder(holder.segment(), high, low) == 0) {
      table.bindings.bind(port, holder, high, low);
    }
  }
}
