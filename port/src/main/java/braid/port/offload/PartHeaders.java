package braid.port.offload;

import braid.port.Frame;

/// The headers of a frame that is cut, and what each part has changed in them. One thread;
/// allocates nothing.
interface PartHeaders {
  /// The headers of a frame end before this: IPv4 and TCP with all options they can have, or IPv6
  /// with extension headers, behind a tunnel's.
  int BYTES_MAX = 512;

  int TCP = 6;
  int UDP = 17;
  int UDP_BYTES = 8;
  int UDP_LENGTH = 4;
  int UDP_CHECKSUM = 6;

  /// Finds them.
  ///
  /// @param seen  has the first [#BYTES_MAX] bytes of the frame, or all, in its head
  /// @param whole the frame
  /// @return false when they are not those of such a frame
  boolean find(Frame seen, Frame whole);

  /// How many bytes each part has of them.
  int bytes();

  /// How many further bytes each part has before its payload.
  int added();

  /// How much payload a part may have.
  ///
  /// @param wanted by the frame's gso_size, at least 1
  int payload(int wanted);

  /// Makes the headers those of one part, whose payload is there already.
  ///
  /// @param to      native address of the part, which begins with the frame's own headers
  /// @param index   number of the part
  /// @param done    payload of the parts before it
  /// @param payload bytes of its own
  /// @param last    no part follows
  void correct(long to, int index, int done, int payload, boolean last);
}
