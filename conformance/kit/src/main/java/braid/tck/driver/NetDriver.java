package braid.tck.driver;

import braid.kernel.EventFd;
import braid.tck.driver.DriverStyle.Start;
import braid.tck.driver.Virtqueue.Piece;
import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.FeatureCoverage;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A vhost-user front-end and a virtio-net driver in one, which keep to the specifications.
///
/// The steps are those of VIRTIO 3.1.1 with the messages that carry them: [#connect], [#agree],
/// [#share], [#start]; [#attach] takes all of them. A test can stop between two and do its own.
///
/// One thread.
public final class NetDriver extends Session implements TrafficEndpoint {
  /// The most buffers in a receive queue; the memory would not hold those of the largest ring.
  static final int RECEIVE_BUFFERS_MAX = 1024;

  /// What the acknowledgement of a command holds until the device writes it.
  private static final byte UNANSWERED = 0x55;

  /// The first receive buffers get the probes, whose loss is no fault.
  private static final int PROBED_BUFFERS = 8;

  private static final int CONTROL_SIZE_MIN = 4;
  private static final int HASH_BYTES = 8;

  /// Every device has to take queue sizes in this range. It cannot announce its limits.
  private static final int USUAL_SIZE_MIN = 8;

  private static final int USUAL_SIZE_MAX = 256;

  private final List<Ring> rings = new ArrayList<>();
  private @Nullable Ring control;
  private @Nullable WireMessage inflight;
  private List<BufferLayout> receiveLayouts = List.of(BufferLayout.WHOLE);
  private int receiveBuffers;

  /// Buffers that the receive queue under test has got.
  private int testedBuffers;

  /// The next start leaves the ring under test disabled.
  private boolean startsDisabled;

  private boolean refills = true;
  private boolean kicksAlways = true;
  private int sendingPair;

  /// A virtqueue with its place in the session.
  ///
  /// @param index   number in vhost-user messages
  /// @param control it takes orders, not frames
  public record Ring(int index, boolean control, Virtqueue queue, EventFd kick, EventFd call) {
    /// The driver's frames arrive here.
    boolean receives() {
      return !control && index % 2 == 0;
    }

    /// Notifies the device.
    public void signal() {
      kick.signal();
    }

    void close() {
      kick.close();
      call.close();
    }
  }

  private NetDriver(Subject subject, Setup setup) {
    super(subject, setup);
    startsDisabled = setup.style().start() == Start.DISABLED;
    if (setup.style().queue().receives()) {
      receiveLayouts = setup.style().layouts();
    }
  }

  /// Connects and sends nothing.
  public static NetDriver connect(Subject subject, Setup setup) {
    return new NetDriver(subject, setup);
  }

  /// Connects and brings the device to life.
  ///
  /// @throws NotApplicable when it does not offer what is needed
  public static NetDriver attach(Subject subject, Setup setup) {
    NetDriver driver = connect(subject, setup);
    try {
      driver.agree();
      driver.share();
      driver.start();
      return driver;
    } catch (RuntimeException e) {
      driver.close();
      throw e;
    }
  }

  /// The device notes its buffers in use in a file that outlives it; gets it once, and gives it to
  /// each new connection.
  private void keepInflight() {
    if (!hasProtocol(Bits.P_INFLIGHT)) {
      return;
    }
    WireMessage file = inflight;
    if (file == null) {
      int queues = 2 * setup.pairs();
      // With the padding of the C structure, as QEMU sends it.
      byte[] asked = new PayloadBytes().u64(0).u64(0).u16(queues).u16(setup.size()).zeros(4).done();
      file = link().get(Request.GET_INFLIGHT_FD, asked);
      RuleViolation.unless(file.fds().size() == 1, "GET_INFLIGHT_FD to bring a file", file);
      inflight = file;
    }
    must(Request.SET_INFLIGHT_FD, file.payload(), file.fds().getFirst());
  }

  /// Makes the rings, gives the device receive buffers and starts it.
  public void start() {
    makeRings();
    keepInflight();
    Start order = setup.style().start();
    if (order == Start.ENABLE_FIRST) {
      enableAll();
    } else if (order == Start.BUFFERS_FIRST) {
      fillAll();
    }
    rings.forEach(this::tell);
    fillAll();
    if (order != Start.ENABLE_FIRST) {
      enableAll();
    }
    status(ACKNOWLEDGE | DRIVER | FEATURES_OK | DRIVER_OK);
    rings.forEach(Ring::signal);
    if (setup.ordered() > 1 && control != null) {
      byte[] pairs = {(byte) setup.ordered(), 0};
      RuleViolation.unless(control(4, 0, pairs) == 0, "VQ_PAIRS_SET accepted", "an error");
    }
  }

  private void fillAll() {
    rings.stream().filter(Ring::receives).forEach(ring -> fill(ring, RECEIVE_BUFFERS_MAX));
  }

  private void enableAll() {
    for (Ring ring : rings) {
      if (!(startsDisabled && ring.equals(firstPairsRing()))) {
        enableIfNeeded(ring);
      }
    }
    startsDisabled = false;
  }

  /// The ring of the first pair that has the direction of the queue under test.
  Ring firstPairsRing() {
    return setup.style().queue().receives() ? rx(0) : tx(0);
  }

  void enableIfNeeded(Ring ring) {
    if (has(Bits.PROTOCOL)) {
      enable(ring, true);
    }
  }

  /// Sets a device up that has forgotten everything, with new rings.
  public void again() {
    accept(accepted());
    share();
    closeRings();
    start();
  }

  /// Connects anew and goes on with the same rings, as a guest does that notices nothing.
  public void reconnect() {
    renew();
    takeUsed();
    keepInflight();
    rings.forEach(this::tell);
    enableAll();
    status(ACKNOWLEDGE | DRIVER | FEATURES_OK | DRIVER_OK);
    rings.forEach(Ring::signal);
  }

  /// Replaces a stopped ring by an empty one at another address.
  ///
  /// @param size up to 8,192
  Ring remake(Ring old, int size) {
    Ring next = ring(old.index, old.control, old.queue.at ^ (DriverMemory.RING / 2), size);
    rings.set(rings.indexOf(old), next);
    if (old.control) {
      control = next;
    }
    old.close();
    return next;
  }

  /// Discards what the stopped receive queues still hold, so that their positions are the device's.
  public void takeUsed() {
    for (Ring ring : rings) {
      while (ring.receives() && ring.queue.take() != null) {
        // These are frames of others.
      }
    }
  }

  /// Starts a stopped ring again, from the position that the driver knows.
  public void resume(Ring ring) {
    tell(ring);
    enableIfNeeded(ring);
    ring.signal();
  }

  /// Makes the rings in memory.
  public void makeRings() {
    if (setup.pairs() > 1 && offeredPairs() < setup.pairs()) {
      throw new NotApplicable("the device has fewer than " + setup.pairs() + " queue pairs");
    }
    for (int i = 0; i < 2 * setup.pairs(); i++) {
      rings.add(ring(i));
    }
    if (has(Bits.CTRL_VQ) && hasProtocol(Bits.P_CONFIG)) {
      int index = (accepted() & (Bits.MQ | Bits.RSS)) == 0 ? 2 : 2 * maxPairs();
      control =
          ring(
              index,
              true,
              rings.size() * DriverMemory.RING,
              Math.max(CONTROL_SIZE_MIN, setup.size()));
      rings.add(control);
    }
  }

  private long offeredPairs() {
    if (hasProtocol(Bits.P_CONFIG)) {
      return maxPairs();
    }
    return hasProtocol(Bits.P_MQ) ? link().get(Request.GET_QUEUE_NUM) / 2 : 1;
  }

  /// Field max_virtqueue_pairs.
  public int maxPairs() {
    byte[] pairs = config(8, 2);
    return (pairs[0] & 0xff) + 256 * (pairs[1] & 0xff);
  }

  private Ring ring(int index) {
    return ring(index, false, rings.size() * DriverMemory.RING, setup.size());
  }

  private Ring ring(int index, boolean orders, long at, int size) {
    boolean events = has(Bits.EVENT_IDX);
    boolean order = has(Bits.IN_ORDER);
    Virtqueue queue =
        has(Bits.PACKED)
            ? new PackedVirtqueue(memory, at, size, events, order)
            : new SplitVirtqueue(memory, at, size, events, order);
    queue.startAt(setup.base());
    if (setup.style().scattered()) {
      queue.scatter();
    }
    return new Ring(index, orders, queue, EventFd.create(), EventFd.create());
  }

  /// Tells the device everything about a ring. The device may start it now, or at its first kick.
  public void tell(Ring ring) {
    subject.observer().accept(FeatureCoverage.ofRings(accepted()));
    int i = ring.index;
    int size = ring.queue.size;
    byte[] number = new PayloadBytes().u32(i).u32(size).done();
    if (size >= USUAL_SIZE_MIN && size <= USUAL_SIZE_MAX) {
      must(Request.SET_VRING_NUM, number);
    } else {
      Outcome outcome = ask(Request.SET_VRING_NUM, number);
      RuleViolation.unless(outcome != Outcome.WRONG, "an answer to SET_VRING_NUM", "none");
      if (outcome != Outcome.BORNE) {
        throw new NotApplicable("the device takes no queue of size " + size);
      }
    }
    must(Request.SET_VRING_BASE, new PayloadBytes().u32(i).u32(ring.queue.base()).done());
    must(Request.SET_VRING_ADDR, addresses(ring, 0));
    boolean callLast = setup.style().start() == Start.CALL_LAST;
    byte[] index = new PayloadBytes().u64(i).done();
    if (!callLast) {
      must(Request.SET_VRING_CALL, index, ring.call.fd());
    }
    must(Request.SET_VRING_KICK, index, ring.kick.fd());
    if (callLast) {
      must(Request.SET_VRING_CALL, index, ring.call.fd());
    }
  }

  /// Payload of SET_VRING_ADDR. The used ring's writes are logged where it lies.
  public byte[] addresses(Ring ring, int flags) {
    long[] parts = ring.queue.parts();
    boolean iova = has(Bits.ACCESS_PLATFORM);
    PayloadBytes payload = new PayloadBytes().u32(ring.index).u32(flags);
    for (long part : parts) {
      payload.u64(iova ? memory.guest(part) : memory.user(part));
    }
    return payload.u64(memory.guest(parts[1])).done();
  }

  /// Enables or disables a ring.
  public void enable(Ring ring, boolean on) {
    byte[] payload = new PayloadBytes().u32(ring.index).u32(on ? 1 : 0).done();
    must(Request.SET_VRING_ENABLE, payload);
  }

  /// Stops a ring.
  ///
  /// @return where it is, as the device says
  public long stop(Ring ring) {
    byte[] payload = new PayloadBytes().u32(ring.index).u32(0).done();
    return link().get(Request.GET_VRING_BASE, payload).u32(4);
  }

  /// Publishes up to `most` more receive buffers, and returns whether there was room for any.
  boolean fill(Ring ring, int most) {
    int count = 0;
    while (count < most && ring.queue.outstanding() < RECEIVE_BUFFERS_MAX) {
      BufferLayout layout = receiveLayouts.get(receiveBuffers % receiveLayouts.size());
      if (ring.queue.free() < layout.entries(0)) {
        break;
      }
      Runnable offer = () -> ring.queue.offer(layout.writable(memory, setup.buffer()), layout);
      if (ring.index == setup.style().queue().receiveIndex() && ++testedBuffers > PROBED_BUFFERS) {
        memory.across(offer);
      } else {
        offer.run();
      }
      receiveBuffers++;
      count++;
    }
    ring.queue.publish();
    return count > 0;
  }

  /// Gives the device up to `most` more receive buffers.
  public void refill(Ring ring, int most) {
    if (fill(ring, most)) {
      kick(ring);
    }
  }

  /// Sets whether [#receive] replaces the buffers that it takes, as it does at first.
  public void refills(boolean on) {
    refills = on;
  }

  /// Sets the layout of the receive buffers that are offered from now on.
  public void receiveLayout(BufferLayout layout) {
    receiveLayouts = List.of(layout);
  }

  /// From now on, notifies the device of buffers only when it asks for that.
  public void kickOnlyWhenAsked() {
    kicksAlways = false;
  }

  void kick(Ring ring) {
    if (kicksAlways || ring.queue.kickWanted()) {
      ring.signal();
    }
  }

  /// Chooses the transmit queue of [#send] and [#sent].
  void sendOn(int pair) {
    sendingPair = pair;
  }

  /// Gives the device an order on the control queue (VIRTIO 5.1.6.5).
  ///
  /// @return its acknowledgement, 0 for done
  /// @throws NotApplicable when there is no control queue
  public int control(int kind, int command, byte[] data) {
    return query(kind, command, data, 0)[0];
  }

  /// As [#control], for a command with a result of `resultBytes`.
  ///
  /// @return the acknowledgement, followed by the result
  public byte[] query(int kind, int command, byte[] data, int resultBytes) {
    Ring ring = controlRing();
    byte[] order =
        ByteBuffer.allocate(2 + data.length).put((byte) kind).put((byte) command).put(data).array();
    offerCommand(order, resultBytes, BufferLayout.chain(2));
    ring.queue.publish();
    kick(ring);
    return content(await("the control queue's answer", ring.queue::take), true);
  }

  /// Offers a command without publishing it, and returns the buffer's id.
  int offerCommand(byte[] command, int resultBytes, BufferLayout layout) {
    List<Piece> pieces = new ArrayList<>(layout.readable(memory, command));
    for (Piece piece : BufferLayout.chain(1).writable(memory, 1 + resultBytes)) {
      memory.at(piece.offset(), piece.length()).fill(UNANSWERED);
      pieces.add(piece);
    }
    return controlRing().queue.offer(pieces, layout);
  }

  Ring controlRing() {
    if (control == null) {
      throw new NotApplicable("no control queue");
    }
    return control;
  }

  /// Queues a packet in one piece and notifies the device.
  @Override
  public void send(Packet packet) {
    sendTogether(List.of(packet));
  }

  @Override
  public void sendTogether(List<Packet> packets) {
    Ring ring = tx(sendingPair);
    while (ring.queue.free() < packets.size()) {
      await("a used transmit buffer", ring.queue::take);
    }
    for (Packet packet : packets) {
      byte[] bytes = Arrays.copyOf(packet.header(), headerBytes() + packet.frame().length);
      System.arraycopy(packet.frame(), 0, bytes, headerBytes(), packet.frame().length);
      ring.queue.offer(BufferLayout.WHOLE.readable(memory, bytes), BufferLayout.WHOLE);
    }
    ring.queue.publish();
    kick(ring);
  }

  private int headerBytes() {
    return Packet.HEADER + (has(Bits.HASH_REPORT) ? HASH_BYTES : 0);
  }

  /// Waits until the device has returned all that was sent.
  @Override
  public void sent() {
    Virtqueue queue = tx(sendingPair).queue;
    while (queue.outstanding() > 0) {
      await("a used transmit buffer", queue::take);
    }
  }

  /// Takes the next packet from any receive queue, and gives its buffers back.
  ///
  /// @return null when there is none
  @Override
  public @Nullable Arrival receive() {
    for (Ring ring : rings) {
      if (ring.receives()) {
        Used first = ring.queue.take();
        if (first != null) {
          return arrival(ring, first);
        }
      }
    }
    return null;
  }

  private Arrival arrival(Ring ring, Used first) {
    List<Used> parts = new ArrayList<>(List.of(first));
    byte[] head = read(first);
    RuleViolation.unless(
        head.length >= headerBytes(), "a used length that covers the header", head.length);
    int count = has(Bits.MRG_RXBUF) ? Packet.read(head).buffers() : 1;
    if (count == 0 || count == Packet.UNWRITTEN) {
      throw new RuleViolation(
          "with MRG_RXBUF, num_buffers %s in a frame of %d bytes"
              .formatted(count == 0 ? "is 0" : "was not written", head.length - headerBytes()));
    }
    ByteArrayOutputStream frame = new ByteArrayOutputStream(head.length);
    frame.write(head, headerBytes(), head.length - headerBytes());
    while (parts.size() < count) {
      Used next =
          RuleViolation.missing(
              ring.queue.take(), count + " buffers, as num_buffers says, used together");
      parts.add(next);
      frame.writeBytes(read(next));
    }
    if (refills) {
      refill(ring, RECEIVE_BUFFERS_MAX);
    }
    long hash =
        has(Bits.HASH_REPORT)
            ? ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong(Packet.HEADER)
                & 0xffff_ffff_ffffL
            : 0;
    Packet packet = new Packet(Arrays.copyOf(head, Packet.HEADER), frame.toByteArray());
    return new Arrival(packet, ring.index / 2, parts, hash);
  }

  /// The writable or the readable part of a buffer that has just come back.
  byte[] content(Used used, boolean writable) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Piece piece : used.pieces()) {
      if (piece.writable() == writable) {
        all.writeBytes(memory.read(piece.offset(), piece.length()));
      }
    }
    return all.toByteArray();
  }

  private byte[] read(Used used) {
    byte[] all = new byte[(int) used.written()];
    int at = 0;
    for (Piece piece : used.pieces()) {
      int part = Math.min(piece.length(), all.length - at);
      System.arraycopy(memory.read(piece.offset(), part), 0, all, at, part);
      at += part;
    }
    return all;
  }

  /// The rings that were made.
  public List<Ring> rings() {
    return rings;
  }

  /// A receive queue.
  public Ring rx(int pair) {
    return rings.get(2 * pair);
  }

  /// A transmit queue.
  public Ring tx(int pair) {
    return rings.get(2 * pair + 1);
  }

  @Override
  public void close() {
    super.close();
    closeRings();
    if (inflight != null) {
      inflight.closeFds();
    }
  }

  private void closeRings() {
    rings.forEach(Ring::close);
    rings.clear();
    control = null;
  }
}
