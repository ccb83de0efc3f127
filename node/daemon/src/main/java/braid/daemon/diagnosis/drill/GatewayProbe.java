package braid.daemon.diagnosis.drill;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.monitor.ArpProbe;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Asks one host of the LAN by ARP, and by ICMP if it can. One thread.
interface GatewayProbe extends AutoCloseable {
  /// Its IPv4 address, in network order.
  int target();

  /// Sends one request; earlier replies do not count.
  ///
  /// @return whether a reply came within `patience`
  boolean answered(Duration patience);

  /// The MAC address of its last reply; 0 if that is not known.
  default long targetMac() {
    return 0;
  }

  /// Finds out which ICMP echo requests the host answers before a failover. Only those are asked
  /// for afterwards, because many gateways answer none. It follows an [#answered] that succeeded.
  default void calibrate(Duration patience) {}

  /// Repeats the requests of [#calibrate].
  ///
  /// @return what is no longer answered; empty when all is
  default String unanswered(Duration patience) {
    return "";
  }

  /// Whether `frame` is the reply of `target` to the station `mac`.
  static boolean isReply(Frame frame, int target, long mac) {
    return Ethernet.type(frame) == Ethernet.TYPE_ARP
        && ArpProbe.operation(frame) == ArpProbe.REPLY
        && ArpProbe.senderIp(frame) == target
        && frame.mac(Ethernet.DESTINATION) == mac;
  }

  /// Takes one of the replies that the worker counts, if one comes within `patience`.
  static boolean await(Semaphore replies, Duration patience) {
    try {
      return replies.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  void close();
}
