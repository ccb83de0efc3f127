package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ethtool_channels;
import braid.kernel.jextract.ethtool_value;
import braid.kernel.jextract.ifreq;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;

/// What the driver of an interface does with received frames, as `ethtool` shows it.
///
/// @param combined queues that receive and send
/// @param receive  queues that only receive
/// @param untags   it takes VLAN tags out of frames and tells them apart from these
record DriverSettings(int combined, int receive, boolean untags) {
  private static final int ETHTOOL_CMD_BYTES = Sys.SIZEOF_ethtool_cmd();
  private static final byte DUPLEX_FULL = (byte) Sys.DUPLEX_FULL();

  /// Asks the driver, in the network namespace of the calling thread.
  ///
  /// @throws LinuxException ENODEV when the interface is gone
  static DriverSettings of(Link link) {
    try (Fd socket = socket(link.name());
        Arena arena = Arena.ofConfined()) {
      MemorySegment channels = ethtool_channels.allocate(arena);
      ethtool_channels.cmd(channels, Sys.ETHTOOL_GCHANNELS());
      ask(link.name(), socket, channels, arena);
      MemorySegment flags = ethtool_value.allocate(arena);
      ethtool_value.cmd(flags, Sys.ETHTOOL_GFLAGS());
      ask(link.name(), socket, flags, arena);
      return new DriverSettings(
          ethtool_channels.combined_count(channels),
          ethtool_channels.rx_count(channels),
          (ethtool_value.data(flags) & Sys.ETH_FLAG_RXVLAN()) != 0);
    }
  }

  /// See [Link#groEnabled].
  static boolean gro(String link) {
    try (Fd socket = socket(link);
        Arena arena = Arena.ofConfined()) {
      MemorySegment value = ethtool_value.allocate(arena);
      ethtool_value.cmd(value, Sys.ETHTOOL_GGRO());
      ask(link, socket, value, arena);
      return ethtool_value.data(value) != 0;
    }
  }

  /// Sets the speed that a virtual interface reports, with full duplex.
  ///
  /// @param mbps 0 for unknown
  static void setSpeed(String link, int mbps) {
    int speed = mbps == 0 ? Sys.SPEED_UNKNOWN() : mbps;
    try (Fd socket = socket(link);
        Arena arena = Arena.ofConfined()) {
      // struct ethtool_cmd of linux/ethtool.h: cmd at 0, speed at 12, duplex at 14, speed_hi at 28.
      MemorySegment settings = arena.allocate(ETHTOOL_CMD_BYTES, Integer.BYTES);
      settings.set(ValueLayout.JAVA_INT, 0, Sys.ETHTOOL_SSET());
      settings.set(ValueLayout.JAVA_SHORT, 12, (short) speed);
      settings.set(ValueLayout.JAVA_BYTE, 14, DUPLEX_FULL);
      settings.set(ValueLayout.JAVA_SHORT, 28, (short) (speed >>> 16));
      ask(link, socket, settings, arena);
    }
  }

  private static Fd socket(String link) {
    int opened = LinuxSocket.socket(Sys.AF_UNIX(), Sys.SOCK_DGRAM() | Sys.SOCK_CLOEXEC(), 0);
    return new Fd(Linux.check(opened, "socket", "ask the driver of " + link));
  }

  /// A driver that does not know a question has nothing to set there: the answer stays 0.
  private static void ask(String link, Fd socket, MemorySegment question, Arena arena) {
    MemorySegment request = ifreq.allocate(arena);
    byte[] name = link.getBytes(StandardCharsets.UTF_8);
    MemorySegment.copy(name, 0, request, ValueLayout.JAVA_BYTE, 0, name.length);
    ifreq.ifr_ifru.ifru_data(ifreq.ifr_ifru(request), question);
    int result = Linux.ioctl(socket, Sys.SIOCETHTOOL(), request.address());
    if (result != -Sys.EOPNOTSUPP()) {
      Linux.check(result, "ioctl SIOCETHTOOL", "ask the driver of " + link);
    }
  }

  /// Queues that frames can arrive in, 1 at least.
  int queues() {
    return Math.max(1, combined + receive);
  }
}
