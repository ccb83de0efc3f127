package braid.tck.session;

import braid.tck.choice.Choice;
import braid.tck.choice.SessionPlan;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.DriverMemory;
import braid.tck.driver.DriverStyle;
import braid.tck.driver.FrameMix;
import braid.tck.driver.FrameMix.Kind;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.List;
import java.util.Locale;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/// The choices that the specifications leave to a driver and its front-end, and what each value
/// means. docs/conformance.md has them as a table.
final class DeviceChoices {
  static final Choice EVENT_IDX = Choice.of("event-idx", "off", "on");
  static final Choice IN_ORDER = Choice.of("in-order", "off", "on");
  static final Choice INDIRECT = Choice.of("indirect", "off", "on");
  static final Choice IOMMU = Choice.of("iommu", "off", "on");
  static final Choice LOG = Choice.of("log", "off", "on");
  static final Choice OFFLOADS = Choice.of("offloads", "off", "checksum", "segmentation");
  static final Choice PROTOCOL = Choice.of("protocol", "all", "no-acks", "no-status", "least");
  static final Choice SIZE = Choice.of("size", "64", "8", "71", "256", "1024");
  static final Choice BASE = Choice.of("base", "0", "65526");
  static final Choice MEMORY = Choice.of("memory", "low", "high", "spread", "across");
  static final Choice SHARING = Choice.of("sharing", "table", "regions");
  static final Choice ADDRESSES = Choice.of("addresses", "aligned", "odd");
  static final Choice LAYOUT =
      Choice.of(
          "layout",
          "whole",
          "header",
          "pieces",
          "table-of-one",
          "table",
          "chain-and-table",
          "mixed");
  static final Choice IDS = Choice.of("ids", "ascending", "descending");
  static final Choice BUFFERS = Choice.of("buffers", "roomy", "exact", "mergeable", "small");
  static final Choice CONTENT = Choice.of("content", "zeros", "filler");
  static final Choice LENGTHS = Choice.of("lengths", "varied", "shortest", "longest");
  static final Choice FRAMES = Choice.of("frames", "plain", "checksums", "large");
  static final Choice BATCH = Choice.of("batch", "1", "4", "uneven", "longest");
  static final Choice KICKS = Choice.of("kicks", "always", "when-asked");
  static final Choice CALLS = Choice.of("calls", "ignored", "awaited", "suppressed", "none");
  static final Choice START =
      Choice.of("start", "usual", "call-last", "enable-first", "buffers-first", "disabled");
  static final Choice MIDWAY =
      Choice.of(
          "midway",
          "nothing",
          "restart",
          "unkicked",
          "move",
          "reset",
          "disable",
          "repeat",
          "full-ring");

  static final List<Choice> ALL =
      List.of(
          EVENT_IDX, IN_ORDER, INDIRECT, IOMMU, OFFLOADS, PROTOCOL, SIZE, BASE, MEMORY, SHARING,
          ADDRESSES, LAYOUT, IDS, BUFFERS, CONTENT, LENGTHS, FRAMES, BATCH, KICKS, CALLS, START,
          MIDWAY, LOG);

  static final int FRAME_MAX = 1514;

  private static final int FRAME_MIN = 60;
  private static final int SMALL_BUFFER = 200;
  private static final BufferLayout HEADER = BufferLayout.chain(12);
  private static final BufferLayout TABLE = BufferLayout.chain(12, 14, 100, 200, 300);

  private DeviceChoices() {}

  /// Returns whether a pick means something on this queue, and is legal there.
  static boolean fits(String pick, QueueKind queue, boolean packed) {
    boolean frames = queue != QueueKind.CONTROL;
    boolean firstPair = queue == QueueKind.TRANSMIT || queue == QueueKind.RECEIVE;
    return switch (pick) {
      case "size=71" -> packed;
      case "layout=chain-and-table" -> !packed;
      case "buffers=exact", "buffers=small", "content=filler", "log=on" -> queue.receives();
      case "lengths=shortest", "lengths=longest" -> frames;
      // The guest's memory holds the buffers of one such pair, and the others need protocol
      // features.
      case "size=1024", "protocol=least", "start=disabled" -> firstPair;
      // A network may lose large frames on their way to a driver.
      case "frames=large" -> frames && !queue.receives();
      // Only one flow is known to reach the second queue, and only until a reset.
      case "frames=checksums" -> frames && queue != QueueKind.SECOND_RECEIVE;
      case "midway=reset" -> queue != QueueKind.SECOND_RECEIVE;
      default -> true;
    };
  }

  /// Returns the pairs of picks that no session on this queue may have.
  ///
  /// @param echo the driver gets its own frames back
  static List<SessionPlan> conflicts(QueueKind queue, boolean echo) {
    Stream<String> everywhere =
        Stream.of(
            "in-order=on ids=descending",
            "sharing=regions midway=repeat",
            "protocol=no-acks iommu=on",
            "protocol=least iommu=on",
            "protocol=least log=on",
            // The text leaves open which addresses are logged then, and what a reset does to a log.
            "iommu=on log=on",
            "midway=reset log=on",
            "protocol=least sharing=regions",
            "protocol=least start=enable-first",
            "protocol=least start=disabled",
            "protocol=least midway=disable");
    // These leave no room for a frame beside one of another sender.
    Stream<String> receiving =
        Stream.of("size=8 buffers=small", "size=8 layout=pieces", "size=8 layout=chain-and-table");
    // A device may drop frames while it waits for the translation of a receive buffer.
    Stream<String> translating =
        Stream.of("batch=4", "batch=uneven", "batch=longest", "midway=full-ring")
            .filter(pick -> queue.receives() || echo)
            .map(pick -> "iommu=on " + pick);
    return Stream.of(everywhere, receiving.filter(_ -> queue.receives()), translating)
        .flatMap(texts -> texts)
        .map(text -> SessionPlan.parse(text, ALL).orElseThrow())
        .toList();
  }

  /// Returns what the driver of a plan asks for, and how it behaves.
  static Setup setup(SessionPlan plan, QueueKind queue, boolean packed) {
    Setup setup =
        (packed ? Setup.PACKED : Setup.SPLIT)
            .size(Integer.parseInt(plan.get(SIZE)))
            .base(Integer.parseInt(plan.get(BASE)))
            .style(style(plan, queue));
    for (String pick : plan.picks()) {
      setup = with(setup, pick);
    }
    // Without MRG_RXBUF, each buffer would have to hold 64 KiB.
    boolean takesLarge = plan.is(OFFLOADS, "segmentation") && (setup.must() & Bits.MRG_RXBUF) != 0;
    return takesLarge ? setup.may(Bits.GUEST_TSO4 | Bits.GUEST_TSO6) : setup;
  }

  /// Adds what one pick needs of the device.
  static Setup with(Setup setup, String pick) {
    return switch (pick) {
      case "event-idx=on" -> setup.must(Bits.EVENT_IDX);
      case "in-order=on" -> setup.must(Bits.IN_ORDER);
      case "indirect=on", "layout=table-of-one", "layout=table", "layout=chain-and-table" ->
          setup.must(Bits.INDIRECT);
      case "iommu=on" -> setup.must(Bits.ACCESS_PLATFORM).protocol(Bits.P_BACKEND_REQ);
      case "log=on" -> setup.must(Bits.LOG_ALL).protocol(Bits.P_LOG_SHMFD);
      case "offloads=checksum" -> setup.must(Bits.GUEST_CSUM).may(Bits.CSUM);
      case "offloads=segmentation" ->
          setup.must(Bits.CSUM | Bits.HOST_TSO4).may(Bits.GUEST_CSUM | Bits.HOST_TSO6);
      case "frames=checksums" -> setup.may(Bits.CSUM);
      case "frames=large" -> setup.must(Bits.CSUM | Bits.HOST_TSO4);
      case "protocol=least" -> setup.without(Bits.PROTOCOL);
      case "sharing=regions" -> setup.protocol(Bits.P_MEM_SLOTS);
      case "buffers=exact" -> setup.buffers(Packet.HEADER + FRAME_MAX);
      case "buffers=mergeable" -> setup.must(Bits.MRG_RXBUF);
      case "buffers=small" -> setup.must(Bits.MRG_RXBUF).buffers(SMALL_BUFFER);
      case "start=enable-first", "start=disabled", "midway=disable" -> setup.must(Bits.PROTOCOL);
      default -> setup;
    };
  }

  private static DriverStyle style(SessionPlan plan, QueueKind queue) {
    boolean filler = plan.is(CONTENT, "filler");
    long declined =
        switch (plan.get(PROTOCOL)) {
          case "no-acks" -> Bits.P_REPLY_ACK;
          case "no-status" -> Bits.P_STATUS;
          // A device may accept frames only from the address in its configuration space.
          case "least" -> ~Bits.P_CONFIG;
          default -> 0;
        };
    return new DriverStyle(
        queue,
        layouts(plan).stream().map(layout -> filler ? layout.poisoned() : layout).toList(),
        plan.is(IDS, "descending"),
        DriverMemory.Placement.valueOf(constant(plan.get(MEMORY))),
        plan.is(ADDRESSES, "odd"),
        plan.is(SHARING, "regions"),
        declined,
        DriverStyle.Start.valueOf(constant(plan.get(START))),
        queue.receives() && plan.is(FRAMES, "checksums") ? Bits.CSUM : 0);
  }

  private static String constant(String value) {
    return value.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  private static List<BufferLayout> layouts(SessionPlan plan) {
    BufferLayout whole = BufferLayout.WHOLE;
    return switch (plan.get(LAYOUT)) {
      case "header" -> List.of(HEADER);
      case "pieces" ->
          List.of(
              BufferLayout.chain(1, 11),
              BufferLayout.chain(10, 1, 1),
              BufferLayout.chain(5, 20, 1, 1, 100),
              BufferLayout.chain(12, 14, 20, 8),
              BufferLayout.chain(26, 300));
      case "table-of-one" -> List.of(whole.indirectAfter(0));
      case "table" -> List.of(TABLE.indirectAfter(0));
      case "chain-and-table" -> List.of(TABLE.indirectAfter(2));
      // Four whole buffers let a device begin a batch, and seven shift the place where it breaks.
      case "mixed" ->
          List.of(
              whole,
              whole,
              whole,
              whole,
              HEADER,
              whole,
              plan.is(INDIRECT, "on") ? HEADER.indirectAfter(0) : HEADER);
      default -> List.of(whole);
    };
  }

  /// Returns the frames of a plan.
  static FrameMix frames(SessionPlan plan) {
    IntUnaryOperator lengths =
        switch (plan.get(LENGTHS)) {
          case "shortest" -> _ -> FRAME_MIN;
          case "longest" -> _ -> FRAME_MAX;
          default -> number -> FRAME_MAX - number * 397 % (FRAME_MAX - FRAME_MIN + 1);
        };
    return new FrameMix(
        lengths,
        switch (plan.get(FRAMES)) {
          case "checksums" -> List.of(Kind.TCP, Kind.PARTIAL, Kind.TCP, Kind.PARTIAL, Kind.PARTIAL);
          case "large" -> List.of(Kind.TCP, Kind.PARTIAL, Kind.LARGE, Kind.TCP, Kind.PARTIAL);
          default -> List.of(Kind.PLAIN);
        });
  }

  /// Returns the rules that a pick brings into play, beside those of every session.
  static List<String> rules(String pick, boolean packed) {
    return switch (pick) {
      case "in-order=on" -> List.of(packed ? "2.8.8-1" : "2.7.9-1");
      case "iommu=on" -> List.of("IOMMU support-1");
      case "protocol=least" -> List.of("Ring states-7");
      case "size=8", "size=71", "size=256", "size=1024" -> List.of("SET_VRING_NUM-1");
      case "base=65526", "midway=restart", "midway=move" -> List.of("SET_VRING_BASE-1");
      case "memory=high", "memory=spread", "memory=across" ->
          List.of("Memory region description-1");
      case "sharing=regions" -> List.of("ADD_MEM_REG-1");
      case "layout=header", "layout=pieces", "layout=mixed" ->
          List.of(packed ? "2.8.5-1" : "2.7.4.1-1");
      case "layout=table-of-one", "layout=table" -> List.of(packed ? "2.8.7-2" : "2.7.5.3-1");
      case "layout=chain-and-table" -> List.of("2.7.5.3.2-2");
      case "buffers=small" -> List.of("5.1.6.4.1-2");
      case "frames=large" -> List.of("5.1.6.2-3");
      case "calls=none" -> List.of("SET_VRING_CALL-2");
      case "start=enable-first" -> List.of("Ring states-8");
      case "midway=disable" -> List.of("SET_VRING_ENABLE-1");
      case "midway=repeat" -> List.of("SET_MEM_TABLE-1", "SET_FEATURES-1");
      default -> List.of();
    };
  }
}
