package braid.tck.peer;

import braid.tck.wire.Packet;

/// A request for the guest, and whether the right reply has come. Any thread.
public final class Probe {
  final int number;
  final Packet packet;

  /// Why a correct driver never passes the whole request on; empty for an ordinary one.
  final String forbidden;

  volatile boolean answered;

  Probe(int number, Packet packet, String forbidden) {
    this.number = number;
    this.packet = packet;
    this.forbidden = forbidden;
  }

  /// Probes are numbered from 1, in the order in which they are made.
  public int number() {
    return number;
  }

  /// The request, which the caller sends and does not change.
  public Packet packet() {
    return packet;
  }

  /// Whether the right reply has come.
  public boolean answered() {
    return answered;
  }

  @Override
  public String toString() {
    String kind = packet.frame()[23] == Ipv4Frames.ICMP ? "ping" : "TCP segment";
    return "%s %d (a frame of %d bytes)".formatted(kind, number, packet.frame().length);
  }
}
