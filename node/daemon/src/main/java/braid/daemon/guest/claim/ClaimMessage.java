package braid.daemon.guest.claim;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A message between a transparent front-end and its node, in a [Frame].
///
/// Like the list of NICs, it is a loopback frame of the continuity check's association. Nodes keep
/// those from passing between a guest and its LAN.
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 0 | 14 | to 01-80-C2-00-00-30, EtherType 0x8902 |
/// | 14 | 4 | level 0; opcode 3 (request) or 2 (answer); no flags; first TLV at 4 |
/// | 18 | 4 | a stamp of the guest's, which the answer repeats |
/// | 22 | 3 | Data TLV: type 3, length |
/// | 25 | 52 | the MAID of association "braid", and "BRDC" |
/// | 77 | 2 | the claim that is requested or granted, in milliseconds; 0 for none |
/// | 79 | 4 | the tag of the kernel's NIC; 0 for none |
///
/// A reader ignores further bytes. A request through an added device is answered, and ends that
/// device's claim unless it requests one. A request through the kernel's NIC only sets the tag,
/// which the answers repeat. So the guest learns which of its interfaces an added device belongs
/// to, without trusting a MAC address or a frame from another LAN.
public final class ClaimMessage {
  private static final long GROUP = 0x0180_c200_0030L;
  private static final int LEVEL = 14;
  private static final int OPCODE = 15;
  private static final int FIRST_TLV = 17;
  private static final int STAMP = 18;
  private static final int TLV = 22;
  private static final int SIGNATURE = 25;
  private static final int MILLIS = 77;
  private static final int TAG = 79;
  private static final int END = 83;
  private static final int REQUEST = 3;
  private static final int ANSWER = 2;
  private static final int TLV_DATA = 3;
  private static final int MAID_BYTES = 48;
  private static final int FRAME_BYTES = 128;
  private static final int FRAMES = 8;
  private static final byte[] SIGNATURE_BYTES =
      ByteBuffer.allocate(MILLIS - SIGNATURE)
          .put("\1\2\5braid".getBytes(StandardCharsets.US_ASCII))
          .put(MAID_BYTES, "BRDC".getBytes(StandardCharsets.US_ASCII))
          .array();

  private ClaimMessage() {}

  /// Frames for the messages of one port.
  public static FramePool pool() {
    return new FramePool(
        Arena.ofAuto().allocate(FramePool.bytesFor(FRAMES, FRAME_BYTES), 64), FRAME_BYTES, 0);
  }

  /// Writes a request.
  public static void request(Frame frame, long source, int stamp, int millis, int tag) {
    Ethernet.write(frame, END + 1, GROUP, source, Ethernet.TYPE_CFM);
    frame.put8(OPCODE, REQUEST);
    frame.put8(FIRST_TLV, TLV - STAMP);
    frame.put32(STAMP, stamp);
    frame.put8(TLV, TLV_DATA);
    frame.put16(TLV + 1, END - SIGNATURE);
    for (int i = 0; i < SIGNATURE_BYTES.length; i++) {
      frame.put8(SIGNATURE + i, SIGNATURE_BYTES[i]);
    }
    frame.put16(MILLIS, millis);
    frame.put32(TAG, tag);
  }

  static void answer(Frame frame, long source, int stamp, int millis, int tag) {
    request(frame, source, stamp, millis, tag);
    frame.put8(OPCODE, ANSWER);
  }

  static boolean isRequest(Frame frame) {
    return is(frame, REQUEST);
  }

  static boolean isAnswer(Frame frame) {
    return is(frame, ANSWER);
  }

  private static boolean is(Frame frame, int opcode) {
    boolean ours =
        Ethernet.type(frame) == Ethernet.TYPE_CFM
            && frame.headLength() >= END
            && frame.u8(LEVEL) == 0
            && frame.u8(OPCODE) == opcode;
    for (int i = 0; ours && i < SIGNATURE_BYTES.length; i++) {
      ours = frame.u8(SIGNATURE + i) == SIGNATURE_BYTES[i];
    }
    return ours;
  }

  static int stamp(Frame message) {
    return message.i32(STAMP);
  }

  static int millis(Frame message) {
    return message.u16(MILLIS);
  }

  static int tag(Frame message) {
    return message.i32(TAG);
  }
}
