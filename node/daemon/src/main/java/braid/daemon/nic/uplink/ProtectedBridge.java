package braid.daemon.nic.uplink;

/// A protected bridge, as the NICs see it whose frames go through it. Any thread.
public interface ProtectedBridge {
  /// It forwards through another NIC. Lending its own would close a loop.
  boolean borrowing();

  /// Its uplink has lately carried traffic.
  boolean busy();

  /// The source of a NIC's beacons on the uplink, 0 if it is to send none. The uplink's own address
  /// is often the host's, and would draw the host's traffic back to a blocked port.
  long beaconMac(NicUnit nic);
}
