package braid.directory.generation;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/// A node's message about its log: u8 [#KIND], u8 1 if one is wanted in return, the fields of the
/// position, i64 `votersSince`, and a u8 count of voters with their names.
///
/// @param voters      as the node knows them, 1 to 255
/// @param votersSince when it saw them change, ms since 1970; 0 for never
public record LogReport(LogPosition position, Set<String> voters, long votersSince) {
  /// The first byte of the message.
  public static final byte KIND = 5;

  byte[] bytes(boolean asks) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(KIND);
      out.writeBoolean(asks);
      out.writeLong(position.term());
      out.writeUTF(position.leader());
      out.writeLong(position.commit());
      out.writeLong(position.commitTerm());
      out.writeInt(position.digest());
      out.writeLong(votersSince);
      out.writeByte(voters.size());
      for (String voter : voters) {
        out.writeUTF(voter);
      }
    } catch (IOException e) {
      throw new AssertionError("memory does not fail", e);
    }
    return bytes.toByteArray();
  }

  /// The sender of a well-formed message wants one in return.
  static boolean asks(byte[] message) {
    return message[1] != 0;
  }

  /// @throws IllegalArgumentException when the message is malformed
  static LogReport parse(byte[] message) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(message))) {
      in.skipNBytes(2);
      LogPosition position =
          new LogPosition(in.readLong(), in.readUTF(), in.readLong(), in.readLong(), in.readInt());
      Generations.checked(position.generation());
      long since = in.readLong();
      Set<String> voters = new HashSet<>();
      for (int left = in.readUnsignedByte(); left > 0; left--) {
        voters.add(in.readUTF());
      }
      if (voters.isEmpty()) {
        throw new IllegalArgumentException("a report of a log without voters");
      }
      return new LogReport(position, voters, since);
    } catch (IOException e) {
      throw new IllegalArgumentException("a report of a log is cut short", e);
    }
  }
}
