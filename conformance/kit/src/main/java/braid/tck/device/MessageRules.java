package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;

/// Looks at a front-end's messages.
final class MessageRules {
  /// Bytes of payload that a request has; [#ANY] for those that differ.
  private static final int ANY = -1;

  private static final int UNKNOWN = -2;

  /// The description of an inflight region, which C pads to 24 bytes.
  private static final int INFLIGHT = 20;

  private MessageRules() {}

  private static int bytes(int request) {
    return switch (request) {
      case Request.GET_FEATURES,
          Request.SET_OWNER,
          Request.RESET_OWNER,
          Request.SET_LOG_FD,
          Request.GET_PROTOCOL_FEATURES,
          Request.GET_QUEUE_NUM,
          Request.SET_BACKEND_REQ_FD,
          Request.POSTCOPY_ADVISE,
          Request.POSTCOPY_LISTEN,
          Request.POSTCOPY_END,
          Request.RESET_DEVICE,
          Request.GET_MAX_MEM_SLOTS,
          Request.GET_STATUS ->
          0;
      case Request.SET_FEATURES,
          Request.SET_VRING_NUM,
          Request.SET_VRING_BASE,
          Request.GET_VRING_BASE,
          Request.SET_VRING_KICK,
          Request.SET_VRING_CALL,
          Request.SET_VRING_ERR,
          Request.SET_PROTOCOL_FEATURES,
          Request.SET_VRING_ENABLE,
          Request.SEND_RARP,
          Request.NET_SET_MTU,
          Request.SET_VRING_ENDIAN,
          Request.SET_STATUS ->
          8;
      case Request.SET_VRING_ADDR, Request.ADD_MEM_REG, Request.REM_MEM_REG -> 40;
      case Request.IOTLB_MSG -> 32;
      case Request.GET_INFLIGHT_FD, Request.SET_INFLIGHT_FD -> INFLIGHT;
      case Request.SET_MEM_TABLE, Request.GET_CONFIG, Request.SET_CONFIG, Request.SET_LOG_BASE ->
          ANY;
      default -> UNKNOWN;
    };
  }

  private static boolean descriptors(WireMessage message) {
    int fds = message.fds().size();
    return switch (message.request()) {
      case Request.SET_MEM_TABLE -> message.size() >= 8 && fds == message.u32(0);
      case Request.SET_LOG_BASE,
          Request.SET_LOG_FD,
          Request.SET_BACKEND_REQ_FD,
          Request.ADD_MEM_REG,
          Request.SET_INFLIGHT_FD ->
          fds == 1;
      case Request.SET_VRING_KICK, Request.SET_VRING_CALL, Request.SET_VRING_ERR ->
          fds == ((message.u64() & Request.NO_FD) == 0 ? 1 : 0);
      case Request.REM_MEM_REG -> fds <= 1;
      default -> fds == 0;
    };
  }

  private static boolean agreed(int request, long features, long protocol) {
    long needed =
        switch (request) {
          case Request.GET_QUEUE_NUM -> Bits.P_MQ;
          case Request.SEND_RARP -> Bits.P_RARP;
          case Request.NET_SET_MTU -> Bits.P_MTU;
          case Request.SET_BACKEND_REQ_FD -> Bits.P_BACKEND_REQ;
          case Request.GET_CONFIG, Request.SET_CONFIG -> Bits.P_CONFIG;
          case Request.GET_INFLIGHT_FD, Request.SET_INFLIGHT_FD -> Bits.P_INFLIGHT;
          case Request.RESET_DEVICE -> Bits.P_RESET_DEVICE;
          case Request.GET_MAX_MEM_SLOTS, Request.ADD_MEM_REG, Request.REM_MEM_REG ->
              Bits.P_MEM_SLOTS;
          case Request.GET_STATUS, Request.SET_STATUS -> Bits.P_STATUS;
          default -> 0;
        };
    boolean iommu = request != Request.IOTLB_MSG || (features & Bits.ACCESS_PLATFORM) != 0;
    return (needed & ~protocol) == 0 && iommu;
  }

  /// Looks at a message before it is served.
  ///
  /// @param features what the front-end has accepted so far
  /// @param protocol the same of protocol features
  static void look(Watch watch, WireMessage message, long features, long protocol) {
    watch.see(DriverRule.REQUESTS_HAVE_VERSION_1, (message.flags() & 7) == 1, message::toString);
    int bytes = bytes(message.request());
    watch.see(
        DriverRule.REQUESTS_HAVE_A_PAYLOAD_OF_THEIR_KIND,
        bytes == ANY || bytes == message.size() || (bytes == INFLIGHT && message.size() == 24),
        message::toString);
    watch.see(
        DriverRule.DESCRIPTORS_COME_WHERE_THEY_BELONG, descriptors(message), message::toString);
    watch.see(
        DriverRule.MESSAGES_WERE_AGREED_ON,
        agreed(message.request(), features, protocol),
        message::toString);
    // Only a front-end that passes reads on would pass a write on.
    boolean reads = message.request() == Request.GET_CONFIG;
    if (reads || message.request() == Request.SET_CONFIG) {
      watch.see(DriverRule.CONFIGURATION_SPACE_IS_NOT_WRITTEN, reads, message::toString);
    }
    if (message.request() == Request.GET_VRING_BASE && message.size() == 8) {
      watch.see(DriverRule.THE_RESERVED_NUMBER_IS_ZERO, message.u32(4) == 0, message::toString);
    }
  }

  /// Looks at what is accepted.
  ///
  /// @param config the front-end reads the configuration here; one that does not keeps the control
  ///               queue, and its feature, to itself
  static void accepted(Watch watch, long offered, long undefined, long accepted, boolean config) {
    long known = accepted | (config ? 0 : Bits.CTRL_VQ);
    long unmet = Bits.unmet(known) | ((known & Bits.CTRL_VQ) == 0 ? known & Bits.CTRL_RX_EXTRA : 0);
    String all = "0x%x of 0x%x".formatted(accepted, offered);
    watch.see(DriverRule.ONLY_OFFERED_FEATURES_ARE_ACCEPTED, (accepted & ~offered) == 0, () -> all);
    watch.see(
        DriverRule.FEATURES_ARE_ACCEPTED_WITH_WHAT_THEY_NEED,
        unmet == 0,
        () -> "0x%x without what they need".formatted(unmet));
    // The legacy interface has only 32 feature bits, so its drivers are never offered VERSION_1.
    if (accepted >>> 32 != 0) {
      watch.see(DriverRule.VERSION_1_IS_ACCEPTED, (accepted & Bits.VERSION_1) != 0, () -> all);
      if (undefined != 0) {
        watch.see(
            DriverRule.AN_UNDEFINED_FEATURE_IS_LEFT_ALONE, (accepted & undefined) == 0, () -> all);
      }
    }
  }
}
