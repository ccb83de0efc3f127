package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A port with four sessions, in virtual time.
class SessionQueuesTest {
  private static final int FLOWS = 40;

  private final Lab lab = new Lab();
  private final Map<String, Lab.Wire> wires = new TreeMap<>();
  private final Set<String> unreachable = new HashSet<>();
  private final List<Integer> got = new ArrayList<>();
  private final List<Integer> returned = new ArrayList<>();
  private final FabricPort port =
      FabricPort.multipath(
          "bond1",
          new RemoteNic("b", "n0", InetSocketAddress.createUnresolved("b", 1)),
          lab.at,
          lab.arena.allocate(4 * FabricPort.stride(lab.window), 64),
          this::dial,
          4);

  private void dial(RemoteNic remote, PathDialer.Outcome outcome) {
    if (unreachable.contains(remote.nic())) {
      outcome.failed(new CloseReason(FabricEvent.Kind.UNREACHABLE, "no way"));
      return;
    }
    Lab.Wire wire = lab.wire();
    wires.put(remote.nic(), wire);
    outcome.dialed(wire.near);
    lab.sessions.accepted(wire.far);
  }

  @AfterEach
  void end() {
    port.close("end of test");
    lab.close();
  }

  /// Each connection moves a few bytes, or none, so that they overtake each other.
  private void run(int turns) {
    for (int i = 0; i < turns; i++) {
      lab.take(port, returned);
      lab.sessions.pump();
      if (!lab.opened.isEmpty()) {
        lab.take(lab.b(), got);
      }
      wires
          .values()
          .forEach(wire -> wire.move(lab.random.nextInt(2) * 400, lab.random.nextInt(2) * 400));
      lab.clock.advance(Lab.MS / 10);
    }
  }

  private Frame frame(int number) {
    Frame frame = lab.frame(number, 18);
    frame.putMac(Ethernet.DESTINATION, 0x0200_0000_00feL);
    frame.putMac(Ethernet.SOURCE, 0x0200_0000_0000L + number % FLOWS);
    return frame;
  }

  private void stream(FabricPort from, int first, int end) {
    for (int number = first; number < end; run(1)) {
      for (int i = 0; i < 8 && number < end && from.room() > 0; i++) {
        lab.send(from, frame(number++));
      }
    }
  }

  private static void assertWhole(List<Integer> numbers, int count) {
    assertThat(numbers.stream().sorted().toList()).isEqualTo(Lab.numbers(0, count));
    assertThat(numbers.stream().collect(Collectors.groupingBy(number -> number % FLOWS)).values())
        .allSatisfy(flow -> assertThat(flow).isSorted());
  }

  @Test
  void flowsKeepTheirOrderWhileQueuesComeAndGo() {
    for (int round = 0; round < 6; round++) {
      stream(port, 2000 * round, 2000 * (round + 1));
      wires.get("n0#" + (1 + round % 3)).cut();
    }
    run(3000);
    stream(lab.b(), 0, 2000);
    run(200);

    assertWhole(got, 12_000);
    assertWhole(returned, 2000);
    assertThat(lab.opened).as("users that the NIC sees").hasSize(1);
    for (int queue = 0; queue < 4; queue++) {
      assertThat(Lab.counter(port, "tx_queue_" + queue + "_frames")).isPositive();
      assertThat(Lab.counter(lab.b(), "tx_queue_" + queue + "_frames")).isPositive();
    }
  }

  /// A bond moves a flow to another member only when its frames are complete.
  @Test
  void framesThatOvertakeDoNotMakeAnOlderOneComplete() {
    run(200);
    Lab.Wire slow = wires.remove("n0#2");
    stream(port, 0, 3 * FLOWS);
    run(200);
    int oldest =
        IntStream.range(0, FLOWS).filter(number -> !got.contains(number)).min().orElseThrow();

    assertThat(port.sinceOldestPending()).isGreaterThanOrEqualTo(3 * FLOWS - oldest);
    wires.put("n0#2", slow);
    run(200);
    assertThat(port.sinceOldestPending()).isZero();
  }

  @Test
  void aLostQueueGivesItsFramesBackAndTheOthersTakeItsFlows() {
    run(200);
    IntStream.range(0, FLOWS).forEach(number -> lab.send(port, frame(number)));
    unreachable.add("n0#2");
    wires.get("n0#2").cut();
    run(200);
    assertThat(port.link().up()).isFalse();

    Frame[] back = new Frame[FLOWS];
    int count = port.recall(back, FLOWS);
    run(1);
    assertThat(port.link().up()).isTrue();
    port.send(back, count);
    run(200);

    assertWhole(got, FLOWS);
  }

  @Test
  void allQueuesEndWithTheFirstAndComeBackWithIt() {
    run(200);

    assertThat(lab.sessions.withdraw("n0", "removed")).isTrue();
    run(50);
    assertThat(wires.values()).hasSize(4).allMatch(wire -> wire.ended);
    lab.sessions.serve("n0", lab.handler());
    run(5000);

    assertThat(wires.values()).noneMatch(wire -> wire.ended);
    assertThat(lab.closed).containsExactly("removed");
  }
}
