package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Restarts, kills, joins and changes of the voters on real directories, whose logs are cut every
/// few entries. After each step all running nodes must have the voters and every grant since the
/// last recovery. A seed fixes the steps, but not the timing of the threads.
@Tag("real")
@Tag("extended")
class DirectorySequencesTest {
  private static final List<String> HOSTS = List.of("a", "b", "c", "d");
  private static final int STEPS = 12;

  private final List<Ownership> granted = new ArrayList<>();
  private final List<String> history = new ArrayList<>();
  private Set<String> voters = Set.of("a");
  private long mac = 0x0200_0000_0000L;
  private HostsWithDisks hosts;

  /// The first token since the last recovery. Lower ones belong to the replaced log, from which
  /// returning voters also grant addresses until they meet the others.
  private long firstToken;

  /// `-Dbraid.seed=N` and `-Dbraid.seeds=COUNT` choose others.
  static LongStream seeds() {
    long first = Long.getLong("braid.seed", 1);
    return LongStream.range(first, first + Long.getLong("braid.seeds", 6));
  }

  @BeforeEach
  void startTheFirstHost(@TempDir Path folder) {
    hosts = new HostsWithDisks(folder);
    hosts.logBytesMax = 200;
    hosts.start("a");
    claim("a", 12);
  }

  @AfterEach
  void end() {
    hosts.close();
  }

  @Test
  void votersThatJoinedByASnapshotAreAMajorityAfterAPowerCut() throws Exception {
    hosts.logBytesMax = 1 << 20;
    hosts.start("b", "c");
    allAgree();
    changeVoters("a", Set.of("a", "b", "c"));
    claim("b", 1);
    allAgree();

    hosts.kill("a", "b", "c");
    hosts.start("b", "c");

    assertThat(hosts.at("b").roster().voters()).isEqualTo(voters);
    claim("c", 1);
    allAgree();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void nothingThatWasCommittedIsLost(long seed) throws Exception {
    Random random = new Random(seed);
    try {
      for (int step = 0; step < STEPS; step++) {
        step(random);
        if (voters.stream().filter(hosts.running()::contains).count() <= voters.size() / 2) {
          regainMajority(random);
        }
        claim(one(hosts.running(), random), 1 + random.nextInt(6));
        allAgree();
      }
      start(HOSTS);
      allAgree();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + history + hosts.describe(), e);
    }
  }

  private void step(Random random) throws Exception {
    String host = one(hosts.running(), random);
    switch (hosts.running().size() == 1 ? 0 : random.nextInt(7)) {
      case 0, 1 -> start(some(HOSTS, random));
      case 2, 3 -> changeVoters(host, Set.copyOf(some(hosts.running(), random)));
      case 4 -> {
        history.add("restart " + host);
        hosts.stop(host);
        hosts.start(host);
      }
      case 5 -> kill(List.of(host), random);
      default -> {
        List<String> all = hosts.running();
        kill(all, random);
        start(some(all, random));
      }
    }
  }

  private void start(List<String> names) {
    for (String host : names) {
      if (!hosts.running().contains(host)) {
        history.add("start " + host);
        hosts.join(host, voters);
      }
    }
  }

  /// Claims are under way meanwhile, so that the logs end differently.
  private void kill(List<String> names, Random random) {
    history.add("kill " + names);
    JGroupsDirectory claimant = hosts.get(one(hosts.running(), random));
    var claims = LongStream.range(0, 8).mapToObj(_ -> claimant.claim(++mac)).toList();
    granted.add(claims.getFirst().join());
    hosts.kill(names.toArray(String[]::new));
    claims.stream()
        .filter(claim -> claim.isDone() && !claim.isCompletedExceptionally())
        .forEach(claim -> granted.add(claim.join()));
  }

  private void changeVoters(String host, Set<String> next) throws InterruptedException {
    voters = new TreeSet<>(next);
    history.add("voters " + voters + " on " + host);
    hosts.at(host).setVoters(voters);
  }

  private void regainMajority(Random random) throws InterruptedException {
    if (random.nextInt(3) > 0) {
      start(List.copyOf(voters));
      return;
    }
    String host = one(hosts.running(), random);
    history.add("recover on " + host);
    hosts.at(host).recover(false);
    voters = Set.of(host);
    firstToken = hosts.claim(host, ++mac).token();
  }

  private void claim(String host, int count) {
    for (int n = 0; n < count; n++) {
      granted.add(hosts.claim(host, ++mac));
    }
  }

  private void allAgree() {
    granted.removeIf(one -> one.token() < firstToken);
    for (String host : hosts.running()) {
      await()
          .untilAsserted(() -> {
            JGroupsDirectory node = hosts.get(host);
            assertThat(node.map().members()).as(host).hasSameElementsAs(hosts.running());
            assertThat(node.membership().roster().voters()).as(host).isEqualTo(voters);
            assertThat(node.abstention()).as(host).isEmpty();
            granted.forEach(one -> assertThat(node.owner(one.mac())).as(host).contains(one));
          });
    }
  }

  private static String one(List<String> names, Random random) {
    return names.get(random.nextInt(names.size()));
  }

  /// At least one of them, and more often many than few.
  private static List<String> some(Collection<String> names, Random random) {
    List<String> all = new ArrayList<>(names);
    Collections.shuffle(all, random);
    return all.subList(0, 1 + Math.max(random.nextInt(all.size()), random.nextInt(all.size())));
  }
}
