package braid.tck.driver;

import braid.tck.driver.Virtqueue.Piece;
import braid.tck.wire.Packet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// How a driver spreads a buffer over descriptors.
///
/// @param cuts lengths of the first descriptors, as far as the buffer goes; a last one has the rest
/// @param direct how many descriptors are in the ring; the others are in an indirect table
/// @param tableFlags further flags of the descriptor that refers to the table
/// @param fill what a receive buffer holds before the device writes it
public record BufferLayout(List<Integer> cuts, int direct, int tableFlags, byte fill) {
  /// One descriptor.
  public static final BufferLayout WHOLE = chain();

  /// A chain in the ring.
  public static BufferLayout chain(Integer... cuts) {
    return new BufferLayout(List.of(cuts), Integer.MAX_VALUE, 0, (byte) 0);
  }

  /// A chain of `count` descriptors, of which all but the last have `bytes`.
  public static BufferLayout even(int count, int bytes) {
    return chain(Collections.nCopies(count - 1, bytes).toArray(Integer[]::new));
  }

  /// With an indirect table for all but the first `count` descriptors.
  public BufferLayout indirectAfter(int count) {
    return new BufferLayout(cuts, count, tableFlags, fill);
  }

  /// With WRITE in the descriptor that refers to the table.
  public BufferLayout writeFlagOnTable() {
    return new BufferLayout(cuts, direct, Virtqueue.WRITE, fill);
  }

  /// With receive buffers that hold no zeros, so that a field shows which was not written.
  public BufferLayout poisoned() {
    return new BufferLayout(cuts, direct, tableFlags, Packet.FILLER);
  }

  /// The most entries that a buffer with `more` additional descriptors takes in the ring.
  int entries(int more) {
    return Math.min(cuts.size() + more, direct) + 1;
  }

  /// Allocates a buffer for the device to write.
  List<Piece> writable(DriverMemory memory, int bytes) {
    List<Piece> pieces = allocate(memory, bytes, true);
    if (fill != 0) {
      pieces.forEach(piece -> memory.at(piece.offset(), piece.length()).fill(fill));
    }
    return pieces;
  }

  /// Allocates a buffer for the device to read.
  List<Piece> readable(DriverMemory memory, byte[] content) {
    List<Piece> pieces = allocate(memory, content.length, false);
    int at = 0;
    for (Piece piece : pieces) {
      memory.write(piece.offset(), Arrays.copyOfRange(content, at, at + piece.length()));
      at += piece.length();
    }
    return pieces;
  }

  private List<Piece> allocate(DriverMemory memory, int bytes, boolean writable) {
    List<Piece> pieces = new ArrayList<>();
    int left = bytes;
    for (int i = 0; left > 0; i++) {
      int length = i < cuts.size() ? Math.min(left, cuts.get(i)) : left;
      pieces.add(new Piece(memory.take(length), length, writable));
      left -= length;
    }
    return pieces;
  }
}
