package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.FAR;
import static braid.ssi.vswitch.SwitchRig.MS;
import static braid.ssi.vswitch.SwitchRig.SECOND;
import static braid.ssi.vswitch.SwitchRig.frame;
import static braid.ssi.vswitch.SwitchRig.tagged;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.bond.Pools;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What a switch answers when it is asked about a frame, beside what it then does with it; and a
/// twin that nobody asks. Failures name their seed.
class SwitchTracerTest {
  private static final int STEPS = 2000;

  @RegisterExtension final Pools pools = new Pools();

  private final Set<ForwardingRule> answers = EnumSet.noneOf(ForwardingRule.class);

  static IntStream seeds() {
    return IntStream.rangeClosed(1, 20);
  }

  private static long station(Random random) {
    return 0x0200_0000_0100L + random.nextInt(10);
  }

  private static SwitchPortConfig config(Random random, int number) {
    long own = 0x0200_0000_0100L + number;
    SwitchPortConfig config =
        switch (random.nextInt(4)) {
          case 0 -> SwitchPortConfig.OPEN.reserved(random.nextBoolean());
          case 1 -> SwitchPortConfig.guest().vlan(random.nextInt(3));
          case 2 -> SwitchPortConfig.guest(own).trunk(true);
          default -> SwitchPortConfig.guest(own).vlan(random.nextInt(3));
        };
    RateLimit limit = random.nextInt(3) == 0 ? new RateLimit(100_000, 2_000) : RateLimit.NONE;
    return config.limits(limit, RateLimit.NONE);
  }

  private SwitchTrace ask(SwitchRig rig, Port from, Frame frame) {
    SwitchTrace answer = rig.hub.ask(from.name(), frame);
    answers.add(answer.rule());
    return answer;
  }

  /// What comes out where.
  private static Map<String, String> taken(SwitchRig rig) {
    Map<String, String> got = new TreeMap<>();
    Stream.concat(Stream.of(rig.net), rig.hub.ports().stream())
        .forEach(port ->
            rig.take(port).forEach(bytes -> got.put(port.name(), HexFormat.of().formatHex(bytes))));
    return got;
  }

  private static Port port(SwitchRig rig, int number) {
    return number == 0 ? rig.net : rig.hub.ports().get(number - 1);
  }

  private static String counters(SwitchRig rig) {
    return rig.hub.counters()
        + rig.net.counters().all().toString()
        + rig.hub.ports().stream().map(port -> port.counters().all().toString()).toList()
        + rig.hub.addresses();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void whatTheSwitchSaysItDoesAndAskingChangesNothing(int seed) {
    Random random = new Random(seed);
    SwitchConfig.Unknown unknown = SwitchConfig.Unknown.values()[seed % 2];
    SwitchRig asked = new SwitchRig(pools, SwitchConfig.DEFAULT.unknown(unknown));
    SwitchRig quiet = new SwitchRig(pools, SwitchConfig.DEFAULT.unknown(unknown));
    for (int i = 0; i < 5; i++) {
      SwitchPortConfig config = config(random, i);
      asked.hub.attach("e" + i, config);
      quiet.hub.attach("e" + i, config);
    }
    for (int step = 0; step < STEPS; step++) {
      long pause = random.nextInt(100) == 0 ? random.nextLong(400) * SECOND : random.nextLong(MS);
      asked.clock.advance(pause);
      quiet.clock.advance(pause);
      int from = random.nextInt(6);
      byte[] bytes = bytes(random, step);
      Frame frame = pools.frame(bytes);
      SwitchTrace answer = ask(asked, port(asked, from), frame);
      String shown = HexFormat.of().formatHex(frame.toBytes());
      frame.release();
      assertThat(port(asked, from).room()).isEqualTo(port(quiet, from).room());
      assertThat(answer.waits() == SwitchTrace.Wait.RATE)
          .isEqualTo(!answer.to().isEmpty() && port(asked, from).room() == 0);
      long before = answer.drop().isEmpty() ? 0 : counted(asked, from, answer.drop());
      asked.send(port(asked, from), bytes);
      Map<String, String> got = taken(asked);
      assertThat(got.keySet())
          .as("step %d, from port %d: %s", step, from, answer)
          .containsExactlyInAnyOrderElementsOf(answer.to());
      if (answer.to().isEmpty()) {
        assertThat(counted(asked, from, answer.drop())).isEqualTo(before + 1);
      } else {
        assertThat(got.get(answer.to().getFirst())).as("%s", answer).isEqualTo(shown);
      }
      quiet.send(port(quiet, from), bytes);
      assertThat(taken(quiet)).isEqualTo(got);
    }
    assertThat(counters(asked)).isEqualTo(counters(quiet));
    asked.close();
    quiet.close();
    assertThat(answers).hasSizeGreaterThan(6);
  }

  private static byte[] bytes(Random random, int number) {
    long to =
        switch (random.nextInt(8)) {
          case 0 -> ALL;
          case 1 -> FAR;
          case 2 -> 0x0180_c200_0002L;
          default -> station(random);
        };
    byte[] bare = frame(to, random.nextInt(6) == 0 ? FAR : station(random), number);
    return random.nextInt(3) == 0 ? tagged(random.nextInt(3), bare) : bare;
  }

  private static long counted(SwitchRig rig, int from, String name) {
    return SwitchRig.counted(port(rig, from), name);
  }

  @Test
  void aFrameThatHasToWaitIsSaidTo() {
    SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT.queueFrames(8));
    Port end = rig.hub.attach("e", SwitchPortConfig.OPEN);
    rig.hub.attach("other", SwitchPortConfig.guest(SwitchRig.A));
    assertThat(waits(rig, FAR)).isEqualTo(SwitchTrace.Wait.NONE);
    rig.hub.carrier(LinkState.DOWN);
    assertThat(waits(rig, FAR)).isEqualTo(SwitchTrace.Wait.CARRIER);
    assertThat(waits(rig, SwitchRig.A)).isEqualTo(SwitchTrace.Wait.NONE);
    rig.hub.carrier(LinkState.UP);
    while (end.room() > 0) {
      rig.send(end, frame(FAR, SwitchRig.B, 1));
    }
    assertThat(waits(rig, FAR)).isEqualTo(SwitchTrace.Wait.ROOM);
    for (int i = 0; i < 8; i++) {
      rig.send(end, frame(SwitchRig.A, SwitchRig.B, i));
    }
    Frame frame = pools.frame(frame(SwitchRig.A, SwitchRig.B, 9));
    assertThat(rig.hub.ask("e", frame))
        .isEqualTo(
            new SwitchTrace(
                ForwardingRule.KNOWN, "rx_drop_full", SwitchTrace.Wait.NONE, List.of()));
    assertThatThrownBy(() -> rig.hub.ask("nobody", frame)).hasMessageContaining("'nobody'");
    frame.release();
    rig.close();
  }

  private SwitchTrace.Wait waits(SwitchRig rig, long to) {
    Frame frame = pools.frame(frame(to, SwitchRig.B, 1));
    SwitchTrace answer = rig.hub.ask("e", frame);
    frame.release();
    return answer.waits();
  }
}
