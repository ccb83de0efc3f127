package braid.tck.program;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What QEMU says about a virtio driver, with the rule that this breaks. The texts are those of
/// its `hw/virtio/virtio.c`, `hw/virtio/virtio-pci.c` and `hw/net/virtio-net.c` from 7.2 to 11.2.
public enum QemuComplaint {
  /// The driver wrote 0 to queue_enable.
  QUEUE_DISABLED(Place.REGISTERS, "wrong value for queue_enable 0$", "4.1.4.3.2-6"),
  /// The driver accepted bit 30, which no device offers.
  UNUSED_FEATURE(Place.REGISTERS, "driver for virtio-net has enabled UNUSED\\(30\\)", "2.2.1-1"),
  /// QEMU refuses a value that no rule of the catalogue forbids.
  OTHER_VALUE(
      Place.REGISTERS,
      "wrong value for queue_enable|queue \\d+ size \\d+ exceeds max size|queue \\d+ already enabled",
      ""),
  /// There are more buffers than the queue holds.
  TOO_MANY_BUFFERS(
      Place.CONTROL_QUEUE, "Guest moved used index from|Virtqueue size exceeded", "2.7.13-1"),
  /// An index lies outside the table, or an address outside the memory.
  OUT_OF_RANGE(
      Place.CONTROL_QUEUE,
      "Guest says index \\d+ is available|Desc next is|Cannot map indirect buffer|bogus descriptor",
      "2.7.5-1"),
  /// A buffer has more descriptors than the queue.
  LOOP(Place.CONTROL_QUEUE, "Looped descriptor", "2.7.5.2-1", "2.8.17-2"),
  /// A readable descriptor follows a writable one.
  ORDER(Place.CONTROL_QUEUE, "Incorrect order for descriptors", "2.7.4.2-1", "2.8.17-3"),
  /// A buffer has a table without INDIRECT_DESC.
  TABLE(Place.CONTROL_QUEUE, "indirect_desc was not negotiated", "2.7.5.3.1-1", "2.8.19-1"),
  /// A command lacks its readable header or its writable acknowledgement.
  COMMAND(Place.CONTROL_QUEUE, "virtio-net ctrl missing headers", "5.1.2-1"),
  /// QEMU refuses a buffer that no rule of the catalogue forbids.
  OTHER_BUFFER(
      Place.CONTROL_QUEUE,
      "zero sized buffers|Invalid size for indirect buffer table|too many write descriptors",
      "");

  /// What QEMU was serving. The kit serves the NIC's other queues itself.
  enum Place {
    REGISTERS,
    CONTROL_QUEUE
  }

  /// One complaint.
  ///
  /// @param line     as QEMU printed it
  /// @param aboutNic false if it may also concern another virtio device
  public record Heard(QemuComplaint kind, String line, boolean aboutNic) {}

  final Place place;
  private final Pattern text;
  private final String splitRule;
  private final String packedRule;

  QemuComplaint(Place place, String text, String rule) {
    this(place, text, rule, rule);
  }

  QemuComplaint(Place place, String text, String splitRule, String packedRule) {
    this.place = place;
    this.text = Pattern.compile(text);
    this.splitRule = splitRule;
    this.packedRule = packedRule;
  }

  /// Returns the first kind that a line of QEMU's standard error matches.
  static Optional<QemuComplaint> in(String line) {
    return Stream.of(values()).filter(kind -> kind.text.matcher(line).find()).findFirst();
  }

  /// Returns the number of the rule in the catalogue, or nothing if there is none.
  public String rule(boolean packed) {
    return packed ? packedRule : splitRule;
  }
}
