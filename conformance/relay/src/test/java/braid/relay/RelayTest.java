package braid.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.kernel.Poll;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.virtio.Feature;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserReply;
import braid.virtio.vhostuser.VhostUserRequest;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A relay between two sockets of the test.
@Timeout(60)
class RelayTest {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long FEATURES = Feature.VERSION_1.mask() | Feature.CSUM.mask();

  @TempDir Path folder;

  private final List<String> said = new CopyOnWriteArrayList<>();
  private final List<Fd> files = new ArrayList<>();
  private final Arena arena = Arena.ofShared();
  private UnixListener there;

  @BeforeEach
  void listen() {
    there = UnixListener.listen(folder.resolve("b"));
  }

  @AfterEach
  void close() {
    files.forEach(Fd::close);
    there.close();
    arena.close();
  }

  private Relay relay(Faults faults) throws IOException {
    return Relay.start(
        folder.resolve("a"),
        folder.resolve("b"),
        faults,
        said::add,
        folder.resolve("trace"),
        Clock.SYSTEM);
  }

  @Test
  void aStartThatIsRefusedLeavesTheTraceAlone() throws IOException {
    try (Relay _ = relay(new Faults())) {
      Path trace = Files.writeString(folder.resolve("trace"), "earlier");
      assertThatThrownBy(() -> relay(new Faults())).hasMessageContaining("another process");
      assertThat(trace).hasContent("earlier");
    }
  }

  private UnixSocket frontEnd() {
    return UnixSocket.connect(folder.resolve("a")).timeouts(PATIENCE, PATIENCE);
  }

  private UnixSocket backEnd() {
    UnixSocket accepted = there.accept();
    assertThat(accepted).isNotNull();
    return accepted.timeouts(PATIENCE, PATIENCE);
  }

  private void send(UnixSocket to, byte[] bytes, Fd... with) {
    to.send(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes), List.of(with));
  }

  private void send(UnixSocket to, FrontendMessage message, Fd... with) {
    send(to, VhostUserCodec.encode(message, false), with);
  }

  private byte[] receive(UnixSocket from, int bytes) {
    MemorySegment in = arena.allocate(bytes);
    assertThat(from.receiveFully(in, files)).isEqualTo(bytes);
    return in.toArray(ValueLayout.JAVA_BYTE);
  }

  private void assertArrives(UnixSocket at, FrontendMessage message) {
    byte[] bytes = VhostUserCodec.encode(message, false);
    assertThat(receive(at, bytes.length)).isEqualTo(bytes);
  }

  private void assertEnded(UnixSocket socket) {
    assertThat(socket.receive(arena.allocate(1), files)).isEqualTo(UnixSocket.END);
  }

  private static byte[] answer(VhostUserRequest request, long value) {
    return VhostUserCodec.encodeReply(request, new VhostUserReply.U64(value));
  }

  private void awaitSaid(String part) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (said.stream().noneMatch(line -> line.contains(part))) {
      assertThat(System.nanoTime() - end).as("%s in %s", part, said).isNegative();
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void messagesPassWithTheirDescriptorsAndAreShown() throws IOException {
    try (Relay _ = relay(new Faults());
        UnixSocket front = frontEnd();
        UnixSocket back = backEnd();
        MemFd memory = MemFd.create("guest", 8192);
        EventFd kick = EventFd.create()) {
      send(front, new GetFeatures());
      assertArrives(back, new GetFeatures());
      send(back, answer(VhostUserRequest.GET_FEATURES, FEATURES));
      assertThat(receive(front, 20)).isEqualTo(answer(VhostUserRequest.GET_FEATURES, FEATURES));
      SetMemTable table = new SetMemTable(List.of(new MemoryRegion(0x1000, 8192, 0x7000, 0)));
      send(front, table, memory.fd());
      assertArrives(back, table);
      assertThat(files).hasSize(1);
      assertThat(files.getFirst().size()).isEqualTo(8192);
      send(front, new SetVringKick(1, true), kick.fd());
      assertArrives(back, new SetVringKick(1, true));
      kick.signal();
      assertThat(Poll.readable(files.getLast(), 0)).isTrue();
      front.shutdown();
      assertEnded(back);
    }
    awaitSaid("ended");
    assertThat(said.stream().map(line -> line.strip().replaceFirst("\\S+ +", "")))
        .containsExactly(
            "1 a front-end has connected",
            "1 >  GET_FEATURES",
            "1 <  GET_FEATURES = CSUM|VERSION_1",
            "1 >  SET_MEM_TABLE guest 0x1000 to 0x2fff",
            "1 >  SET_VRING_KICK index=1, hasFd=true",
            "1 ended");
  }

  @Test
  void whatABackEndAsksPassesToo() throws IOException {
    try (Relay _ = relay(new Faults());
        UnixSocket front = frontEnd();
        UnixSocket back = backEnd()) {
      List<UnixSocket> channel = UnixSocket.pair();
      send(front, new SetBackendReqFd(), channel.getLast().fd());
      channel.getLast().close();
      assertArrives(back, new SetBackendReqFd());
      UnixSocket asks = UnixSocket.of(files.removeFirst());
      byte[] change = VhostUserCodec.encode(new BackendMessage.ConfigChange(), false);
      send(asks, change);
      assertThat(receive(channel.getFirst(), change.length)).isEqualTo(change);
      awaitSaid("<? BACKEND_CONFIG_CHANGE_MSG");
      asks.close();
      assertEnded(channel.getFirst());
      channel.getFirst().close();
    }
  }

  @Test
  void faultsHitTheMessagesThatTheyAreFor() throws IOException {
    Faults faults =
        new Faults()
            .drop("SET_OWNER:2")
            .mutate("SET_VRING_NUM@4=ff")
            .delay("SET_OWNER:3=1")
            .cutAfter("GET_FEATURES.answer");
    try (Relay _ = relay(faults);
        UnixSocket front = frontEnd();
        UnixSocket back = backEnd()) {
      for (int i = 0; i < 3; i++) {
        send(front, new SetOwner());
      }
      send(front, new SetVringNum(1, 256));
      assertArrives(back, new SetOwner());
      assertArrives(back, new SetOwner());
      assertArrives(back, new SetVringNum(1, 0x1ff));
      send(front, new GetFeatures());
      assertArrives(back, new GetFeatures());
      send(back, answer(VhostUserRequest.GET_FEATURES, 1));
      assertThat(receive(front, 20)).hasSize(20);
      assertEnded(front);
      assertEnded(back);
    }
    assertThat(said).filteredOn(line -> line.endsWith("SET_OWNER (dropped)")).hasSize(1);
  }

  @Test
  void whatIsNoMessagePassesAsItCame() throws IOException {
    byte[] wild = new byte[100];
    java.util.Arrays.fill(wild, (byte) 0x7f);
    try (Relay _ = relay(new Faults());
        UnixSocket front = frontEnd();
        UnixSocket back = backEnd()) {
      send(front, wild);
      assertThat(receive(back, wild.length)).isEqualTo(wild);
      send(front, new byte[] {1, 2, 3});
      assertThat(receive(back, 3)).containsExactly(1, 2, 3);
      front.shutdown();
      assertEnded(back);
    }
  }

  @Test
  void aFrontEndWithoutABackEndIsHungUpOn() throws IOException {
    there.close();
    try (Relay _ = relay(new Faults());
        UnixSocket front = frontEnd()) {
      assertEnded(front);
    }
    awaitSaid("there is no back-end");
  }

  @Test
  void aTraceIsSaidToAnotherBackEnd() throws Exception {
    try (Relay _ = relay(new Faults());
        UnixSocket front = frontEnd();
        UnixSocket back = backEnd();
        MemFd memory = MemFd.create("guest", 8192)) {
      send(front, new GetFeatures());
      assertArrives(back, new GetFeatures());
      send(back, answer(VhostUserRequest.GET_FEATURES, FEATURES));
      assertThat(receive(front, 20)).hasSize(20);
      send(front, new SetMemTable(List.of(new MemoryRegion(0, 8192, 0, 0))), memory.fd());
      awaitSaid("SET_MEM_TABLE");
    }
    assertThat(replay(FEATURES)).isEqualTo(new Replay.Result(2, 1, List.of()));
    assertThat(replay(1).differences())
        .containsExactly("GET_FEATURES = CSUM; in the trace: GET_FEATURES = CSUM|VERSION_1");
    assertThatThrownBy(() -> Replay.run(folder.resolve("trace"), 7, folder.resolve("b")))
        .hasMessageContaining("there is no connection 7");
  }

  /// Against a back-end that offers these features.
  private Replay.Result replay(long features) throws Exception {
    Thread other =
        Thread.ofVirtual()
            .start(() -> {
              try (UnixSocket back = backEnd()) {
                assertArrives(back, new GetFeatures());
                send(back, answer(VhostUserRequest.GET_FEATURES, features));
                receive(back, 12 + 8 + MemoryRegion.BYTES);
              }
            });
    Replay.Result result = Replay.run(folder.resolve("trace"), 1, folder.resolve("b"));
    other.join();
    return result;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "SET_FEATURE", "SET_FEATURES:x", "SET_FEATURES.reply", "any any"})
  void aFaultForNoMessageIsRefusedWithTheRemedy(String which) {
    assertThatThrownBy(() -> new Faults().drop(which)).hasMessageContaining("Write it as");
  }

  @ParameterizedTest
  @ValueSource(strings = {"any", "any@4", "any@x=00", "any@4=0", "any@9999=00", "any=00"})
  void aChangeThatIsNotWholeIsRefusedWithTheRemedy(String rule) {
    assertThatThrownBy(() -> new Faults().mutate(rule)).hasMessageContaining("Write");
  }

  @Test
  void aTraceThatWasTruncatedIsRefused() throws IOException {
    Files.writeString(folder.resolve("trace"), "0.1 1 > 1\n");
    assertThatThrownBy(() -> Replay.run(folder.resolve("trace"), 1, folder.resolve("b")))
        .hasMessageContaining("4 of 8 fields");
  }
}
