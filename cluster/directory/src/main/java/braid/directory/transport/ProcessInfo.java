package braid.directory.transport;

import braid.port.Clock;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.ProtocolException;

/// What a process says of itself in a handshake, for [DuplicateCheck]. On the wire: i64 id, i64 age
/// in ns, u8 connected, and `yieldedTo` in modified UTF-8.
///
/// @param id        random, and so different on a machine with a copy of the disk
/// @param startedAt by this process's [Clock#SYSTEM]; the hosts' clocks need not agree
/// @param connected it has a working connection to some node
/// @param yieldedTo the addresses of the machine for which it stays out; empty if it does not
record ProcessInfo(long id, long startedAt, boolean connected, String yieldedTo) {
  void write(DataOutput out) throws IOException {
    out.writeLong(id);
    out.writeLong(Clock.SYSTEM.nanos() - startedAt);
    out.writeBoolean(connected);
    out.writeUTF(yieldedTo);
  }

  static ProcessInfo read(DataInput in) throws IOException {
    return new ProcessInfo(
        in.readLong(), Clock.SYSTEM.nanos() - in.readLong(), in.readBoolean(), readAddresses(in));
  }

  /// Reads a list of addresses that is meant for the operator.
  static String readAddresses(DataInput in) throws IOException {
    String text = in.readUTF();
    if (!text.matches("[0-9a-f.:, ]{0,1024}")) {
      throw new ProtocolException("a malformed list of addresses");
    }
    return text;
  }

  boolean youngerThan(ProcessInfo other) {
    return startedAt - other.startedAt > 0;
  }
}
