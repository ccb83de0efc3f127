package braid.tck.wire;

/// Numbers of the vhost-user messages and their header, written down from the specification.
public final class Request {
  /// Asks for the device's features.
  public static final int GET_FEATURES = 1;

  /// Accepts some of them.
  public static final int SET_FEATURES = 2;

  /// Begins a session.
  public static final int SET_OWNER = 3;

  /// Deprecated; disables all rings or nothing.
  public static final int RESET_OWNER = 4;

  /// Gives the guest's memory.
  public static final int SET_MEM_TABLE = 5;

  /// Gives the log of written pages.
  public static final int SET_LOG_BASE = 6;

  /// Gives an eventfd that tells of writes to the log.
  public static final int SET_LOG_FD = 7;

  /// Size of a ring.
  public static final int SET_VRING_NUM = 8;

  /// Addresses of a ring.
  public static final int SET_VRING_ADDR = 9;

  /// Where a ring begins.
  public static final int SET_VRING_BASE = 10;

  /// Stops a ring and asks where it is.
  public static final int GET_VRING_BASE = 11;

  /// Gives the eventfd for available buffers.
  public static final int SET_VRING_KICK = 12;

  /// Gives the eventfd for used buffers.
  public static final int SET_VRING_CALL = 13;

  /// Gives the eventfd for errors.
  public static final int SET_VRING_ERR = 14;

  /// Asks for the protocol features.
  public static final int GET_PROTOCOL_FEATURES = 15;

  /// Accepts some of them.
  public static final int SET_PROTOCOL_FEATURES = 16;

  /// Asks how many queues there may be.
  public static final int GET_QUEUE_NUM = 17;

  /// Enables or disables a ring.
  public static final int SET_VRING_ENABLE = 18;

  /// Has the device announce an address.
  public static final int SEND_RARP = 19;

  /// Tells the MTU.
  public static final int NET_SET_MTU = 20;

  /// Gives the channel for the back-end's own requests.
  public static final int SET_BACKEND_REQ_FD = 21;

  /// Changes the device's IOTLB.
  public static final int IOTLB_MSG = 22;

  /// Byte order of a legacy ring.
  public static final int SET_VRING_ENDIAN = 23;

  /// Reads configuration space.
  public static final int GET_CONFIG = 24;

  /// Writes configuration space.
  public static final int SET_CONFIG = 25;

  /// Announces a post-copy migration.
  public static final int POSTCOPY_ADVISE = 28;

  /// Memory comes later from now on.
  public static final int POSTCOPY_LISTEN = 29;

  /// All memory has come.
  public static final int POSTCOPY_END = 30;

  /// Asks for the buffer that outlives the back-end.
  public static final int GET_INFLIGHT_FD = 31;

  /// Gives it back.
  public static final int SET_INFLIGHT_FD = 32;

  /// Puts the device into its first state.
  public static final int RESET_DEVICE = 34;

  /// Asks how many memory regions there may be.
  public static final int GET_MAX_MEM_SLOTS = 36;

  /// Adds a region.
  public static final int ADD_MEM_REG = 37;

  /// Removes one.
  public static final int REM_MEM_REG = 38;

  /// Tells the virtio device status.
  public static final int SET_STATUS = 39;

  /// Asks for it.
  public static final int GET_STATUS = 40;

  /// In the header's flags: the version, always 1.
  public static final int VERSION = 1;

  /// In the header's flags: a reply.
  public static final int REPLY = 4;

  /// In the header's flags: an acknowledgement is asked for.
  public static final int NEED_REPLY = 8;

  /// Request, flags and size, 4 bytes each.
  public static final int HEADER_BYTES = 12;

  /// Set in the payload of SET_VRING_KICK, CALL and ERR when no descriptor comes with it.
  public static final int NO_FD = 0x100;

  private Request() {}
}
