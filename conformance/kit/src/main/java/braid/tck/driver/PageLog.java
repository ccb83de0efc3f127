package braid.tck.driver;

import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.tck.driver.Virtqueue.Piece;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.lang.foreign.ValueLayout;
import java.util.stream.LongStream;

/// The dirty log, in which a device marks the pages that it writes. It begins one page into its file.
public final class PageLog implements AutoCloseable {
  /// The bytes for which one bit stands.
  public static final int PAGE = 4096;

  /// The log's size.
  public static final int BYTES = 1 << 20;

  private final MemFd file = MemFd.create("braid-tck-log", PAGE + BYTES);
  private final Mapping mapping = file.map();

  /// Hands the log to a device with LOG_ALL, and switches logging on.
  public void start(NetDriver driver) {
    driver.must(Request.SET_LOG_BASE, new PayloadBytes().u64(BYTES).u64(PAGE).done(), file.fd());
    driver.accept(driver.accepted());
  }

  /// Returns the numbers of the pages that the device says it has written in this buffer.
  public static LongStream pages(NetDriver driver, Used used) {
    LongStream.Builder pages = LongStream.builder();
    long left = used.written();
    for (Piece piece : used.pieces()) {
      if (piece.writable() && left > 0) {
        long first = driver.memory().guest(piece.offset());
        long last = first + Math.min(left, piece.length()) - 1;
        LongStream.rangeClosed(first / PAGE, last / PAGE).forEach(pages);
        left -= piece.length();
      }
    }
    return pages.build();
  }

  /// Whether the page with this number is marked.
  public boolean marks(long page) {
    return (mapping.segment().get(ValueLayout.JAVA_BYTE, PAGE + page / 8) >>> (page % 8) & 1) != 0;
  }

  /// Returns the first byte of the file, which lies before the log.
  public int firstByteOfFile() {
    return mapping.segment().get(ValueLayout.JAVA_BYTE, 0);
  }

  /// Removes all marks, as a migration does in each round.
  public void clear() {
    mapping.segment().fill((byte) 0);
  }

  @Override
  public void close() {
    mapping.close();
    file.close();
  }
}
