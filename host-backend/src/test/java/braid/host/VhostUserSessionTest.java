package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.EventFd;
import braid.port.Counter;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingFormat;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.VhostUserReply;
import java.nio.file.Files;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Front-ends over real sockets, in the orders that real ones use.
@Timeout(60)
class VhostUserSessionTest implements OnWorkers {
  private static final long ANY = -1L & ~(1L << 33);

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private static byte[] frame(int bytes, long seed) {
    byte[] frame = new byte[bytes];
    new Random(seed).nextBytes(frame);
    return frame;
  }

  static void until(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + 20_000_000_000L;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not in time: " + what);
      }
      java.util.concurrent.locks.LockSupport.parkNanos(200_000);
    }
  }

  private void echo(TestFrontEnd frontEnd, int bytes, long seed) {
    byte[] sent = frame(bytes, seed);
    frontEnd.guest.post(8, 2048);
    frontEnd.guest.transmit(sent);
    frontEnd.kicks[1].signal();
    List<TestGuest.Received> got = new java.util.ArrayList<>();
    until(
        "echo",
        () -> {
          got.addAll(frontEnd.guest.received());
          return !got.isEmpty();
        });
    assertThat(got.get(0).frame()).isEqualTo(sent);
    until("completion", () -> frontEnd.guest.transmitted() > 0);
  }

  static long count(VhostUserEndpoint server, String name) {
    return count(server.counters(), name);
  }

  static long count(VhostNetDevice device, String name) {
    return count(device.pair(0).counters().all(), name);
  }

  private static long count(List<Counter> counters, String name) {
    return counters.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .get();
  }

  @ParameterizedTest
  @EnumSource
  void aFrontEndThatBehavesLikeQemuGetsItsFramesBack(RingFormat format) {
    VhostNetDevice device = node.loop("qemu");
    node.serve(device, false);
    try (TestGuest its = new TestGuest(format);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), its)) {
      frontEnd.likeQemu(ANY);
      echo(frontEnd, 1514, 1);
      echo(frontEnd, 60, 2);
      until("call", () -> frontEnd.calls[0].drain() > 0);
      VhostUserReply.VringBase base = (VhostUserReply.VringBase) frontEnd.send(new GetVringBase(1));
      assertThat(base.base()).isEqualTo(format == RingFormat.SPLIT ? 2 : 0x8002_8002);
      // It goes on from there.
      frontEnd.ring(1, base.base());
      echo(frontEnd, 70, 3);
    }
    until("link down", () -> !node.worker.call(() -> device.pair(0).link().up()));
  }

  /// QEMU starts a ring with a provisional call descriptor, discards its signals, and only then
  /// sends the real one. With EVENT_IDX no later frame would cause another interrupt.
  @ParameterizedTest
  @EnumSource
  void aNewCallDescriptorIsSignalledForBuffersThatWereUsedBefore(RingFormat format) {
    VhostNetDevice device = node.loop("call");
    node.serve(device, false);
    try (TestGuest its = new TestGuest(format);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), its)) {
      frontEnd.likeQemu(ANY);
      echo(frontEnd, 60, 1);
      for (int ring = 0; ring < 2; ring++) {
        EventFd provisional = frontEnd.calls[ring];
        until("the call on the provisional descriptor", () -> provisional.drain() > 0);
        try (EventFd real = EventFd.create()) {
          frontEnd.send(new SetVringCall(ring, true), real.fd());
          until("the call on the new descriptor", () -> real.drain() > 0);
        }
      }
    }
  }

  /// The vhost-user way of VIRTIO 2.6.1.
  @ParameterizedTest
  @EnumSource
  void oneRingIsResetAndStartsAnewWithAnotherSize(RingFormat format) {
    VhostNetDevice device = node.loop("reset");
    node.serve(device, false);
    try (TestGuest its = new TestGuest(format);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), its)) {
      frontEnd.likeQemu(ANY);
      echo(frontEnd, 1514, 1);
      for (int size : new int[] {16, 256, 64}) {
        for (int index = 1; index >= 0; index--) {
          frontEnd.send(new GetVringBase(index));
          its.restart(index, size);
          frontEnd.ring(index, 0, size);
        }
        echo(frontEnd, 1514, size);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFrontEndThatBehavesLikeUserModeLinuxGetsItsFramesBack(RingFormat format) {
    VhostNetDevice device = node.loop("uml");
    node.serve(device, false);
    try (TestGuest its = new TestGuest(format);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), its)) {
      frontEnd.likeUserModeLinux(ANY);
      echo(frontEnd, 1514, 1);
      byte[] config =
          ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, 12, 0))).bytes().toArray();
      assertThat(config).startsWith(2, 0, 0, 0, 0, 7);
      assertThat(config[NetConfig.STATUS]).isEqualTo((byte) NetConfig.LINK_UP);
    }
  }

  @Test
  void frontEndsComeAndGoAndThePathIsThereAsLongAsItAnswers() {
    VhostNetDevice device = node.loop("again");
    VhostUserEndpoint server = node.serve(device, false);
    for (int i = 0; i < 20; i++) {
      for (int index = 0; index < 3; index++) {
        guest.restart(index);
      }
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        frontEnd.likeQemu(ANY);
        echo(frontEnd, 100 + i, i);
      }
    }
    server.close();
    assertThat(Files.exists(node.socket(device))).isFalse();
    assertThat(count(server, "sessions")).isEqualTo(20);
  }

  @Test
  void aKickBeforeTheQueueIsEnabledIsNotLost() {
    VhostNetDevice device = node.loop("early");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      for (int i = 0; i < 200; i++) {
        frontEnd.send(new SetVringEnable(0, false));
        guest.post(1, 2048);
        frontEnd.kicks[0].signal();
        guest.transmit(frame(60, i));
        frontEnd.kicks[1].signal();
        frontEnd.send(new SetVringEnable(0, true));
        until("used", () -> guest.transmitted() > 0);
        guest.received();
      }
    }
  }

  @Test
  void anUnknownRequestIsRefusedAndTheSessionGoesOn() {
    VhostNetDevice device = node.loop("unknown");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      java.nio.ByteBuffer raw =
          java.nio.ByteBuffer.allocate(12).order(java.nio.ByteOrder.LITTLE_ENDIAN);
      raw.putInt(77).putInt(1 | 8).putInt(0);
      frontEnd.raw(raw.array(), List.of());
      // The acknowledgement has the unknown number.
      java.lang.foreign.MemorySegment in = java.lang.foreign.Arena.ofAuto().allocate(20);
      assertThat(frontEnd.socket.receiveFully(in, new java.util.ArrayList<>())).isEqualTo(20);
      assertThat(in.get(java.lang.foreign.ValueLayout.JAVA_INT, 0)).isEqualTo(77);
      assertThat(in.get(java.lang.foreign.ValueLayout.JAVA_INT, 12)).isEqualTo(1);
      echo(frontEnd, 60, 1);
    }
  }

  @Test
  void aProtocolErrorEndsTheSessionAndTheNextOneIsServed() {
    VhostNetDevice device = node.loop("error");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.send(new SetFeatures(1L << 32));
      frontEnd.send(new SetVringNum(0, 255));
      assertThat(frontEnd.gone()).isTrue();
    }
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      echo(frontEnd, 60, 1);
    }
    assertThat(count(server, "protocol_errors")).isEqualTo(1);
  }
}
