package braid.daemon.nic.hostpath;

import braid.kernel.net.PacketSocket;
import java.util.Arrays;

/// The stations that talk to the host through a NIC, by the low 32 bits of their addresses.
///
/// One stays however long it is silent, so that the host can still reach it. It is removed when it
/// was heard on the LAN and has sent nothing here until the next [#sweep], or as the oldest when
/// the table is full.
///
/// **Thread**: the worker.
final class Stations {
  private final int[] keys = new int[PacketSocket.STATIONS_MAX];
  private final boolean[] moved = new boolean[keys.length];
  private int count;
  private int movedCount;

  /// Adds a station.
  ///
  /// @return true when it is new
  boolean add(long mac) {
    if (indexOf(mac) >= 0) {
      return false;
    }
    if (count == keys.length) {
      remove(0);
    }
    keys[count] = (int) mac;
    moved[count++] = false;
    return true;
  }

  /// A frame from this address went out through the NIC.
  void sent(long mac) {
    if (movedCount > 0) {
      mark(mac, false);
    }
  }

  /// A frame from this address came from the LAN.
  void heardOnLan(long mac) {
    mark(mac, true);
  }

  private void mark(long mac, boolean elsewhere) {
    int at = indexOf(mac);
    if (at >= 0 && moved[at] != elsewhere) {
      moved[at] = elsewhere;
      movedCount += elsewhere ? 1 : -1;
    }
  }

  /// Removes those that have moved.
  void sweep() {
    for (int i = count - 1; i >= 0; i--) {
      if (moved[i]) {
        remove(i);
      }
    }
  }

  void clear() {
    count = 0;
    movedCount = 0;
  }

  /// All, the oldest first.
  int[] toArray() {
    return Arrays.copyOf(keys, count);
  }

  private int indexOf(long mac) {
    for (int i = 0; i < count; i++) {
      if (keys[i] == (int) mac) {
        return i;
      }
    }
    return -1;
  }

  private void remove(int at) {
    movedCount -= moved[at] ? 1 : 0;
    count--;
    System.arraycopy(keys, at + 1, keys, at, count - at);
    System.arraycopy(moved, at + 1, moved, at, count - at);
  }
}
