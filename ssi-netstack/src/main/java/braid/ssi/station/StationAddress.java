package braid.ssi.station;

import java.net.InetAddress;

/// An IP address that a station has stated as its own.
///
/// @param segment see [Segments]
public record StationAddress(long mac, int segment, InetAddress ip) {}
