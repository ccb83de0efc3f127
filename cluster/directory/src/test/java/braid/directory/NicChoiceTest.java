package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.SimClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// A bond's NICs of other nodes, chosen from many.
class NicChoiceTest {
  private static final int MOST = 8;

  private final SimClock clock = new SimClock(1);
  private final Map<String, Boolean> used = new LinkedHashMap<>();
  private final List<NicRecord> nics = new ArrayList<>();
  private NicChoice choice = new NicChoice("a/all", clock);
  private int taken;

  private static NicRecord nic(int node, int nic, boolean carrier, int load) {
    return new NicRecord(
        "n%04d".formatted(node),
        "e" + nic,
        node * 4L + nic,
        "packet",
        10_000,
        carrier,
        1500,
        List.of(),
        load,
        new Endpoint("10.0.0.1", 7440),
        List.of());
  }

  private void cluster(int nodes) {
    for (int i = 0; i < nodes * 4; i++) {
      nics.add(nic(i / 4, i % 4, true, 0));
    }
  }

  private NicMap map(boolean stale) {
    return new NicMap(
        1,
        List.copyOf(new TreeSet<>(nics.stream().map(NicRecord::node).toList())),
        0,
        nics,
        List.of(),
        stale ? new Staleness("no majority", Instant.EPOCH) : null);
  }

  /// Carries out what is decided; those taken become fit at once.
  private NicChoice.Change step(boolean stale, int most) {
    NicChoice.Change change = choice.next(map(stale), _ -> true, used, most);
    used.keySet().removeAll(change.dropped());
    change.taken().forEach(nic -> used.put(nic.name(), true));
    taken += change.taken().size();
    return change;
  }

  private void pass(Duration time) {
    clock.advance(time.toNanos());
  }

  private String any() {
    return used.keySet().iterator().next();
  }

  @Test
  void aFewAreChosenEachOfAnotherNodeAndTheyStay() {
    cluster(1000);
    step(false, MOST);
    assertThat(used).hasSize(MOST);
    assertThat(used.keySet().stream().map(name -> name.substring(0, 5))).doesNotHaveDuplicates();
    Random random = new Random(7);
    for (int second = 0; second < 60; second++) {
      nics.replaceAll(nic -> nic.withLoad(random.nextInt(101)));
      pass(Duration.ofSeconds(1));
      assertThat(step(false, MOST)).isEqualTo(new NicChoice.Change(List.of(), java.util.Set.of()));
    }
  }

  @Test
  void inASmallClusterAllAreUsedEvenThoseWithoutCarrier() {
    cluster(2);
    nics.set(3, nic(0, 3, false, 0));
    step(false, MOST);
    assertThat(used).hasSize(8);
    used.replaceAll((_, _) -> false);
    pass(Duration.ofMinutes(2));
    assertThat(step(false, MOST).dropped()).as("nobody else is there").isEmpty();
  }

  @Test
  void oneThatFailsIsReplacedAfterAWhileAndNotChosenAgainSoon() {
    cluster(3);
    step(false, MOST);
    String failed = any();
    used.put(failed, false);
    assertThat(step(false, MOST).dropped()).isEmpty();
    pass(NicChoice.PATIENCE.minusNanos(1));
    assertThat(step(false, MOST).dropped()).isEmpty();
    pass(Duration.ofNanos(1));
    NicChoice.Change change = step(false, MOST);
    assertThat(change.dropped()).containsExactly(failed);
    assertThat(change.taken()).hasSize(1);

    // Three more are free, and the failed one is not needed until they are used up.
    for (int i = 0; i < 3; i++) {
      used.put(any(), false);
      step(false, MOST);
      pass(NicChoice.PATIENCE);
      assertThat(step(false, MOST).taken()).extracting(NicRecord::name).doesNotContain(failed);
    }
    used.put(any(), false);
    step(false, MOST);
    pass(NicChoice.PATIENCE);
    assertThat(step(false, MOST).dropped()).isEmpty();
    pass(NicChoice.SHUNNED);
    assertThat(step(false, MOST).dropped()).hasSize(1);
  }

  @Test
  void oneThatComesBackInTimeKeepsItsPlace() {
    cluster(10);
    step(false, MOST);
    String flaps = any();
    for (int i = 0; i < 100; i++) {
      used.put(flaps, i % 2 == 0);
      pass(Duration.ofSeconds(1));
      assertThat(step(false, MOST).dropped()).isEmpty();
    }
  }

  @Test
  void nodesThatAreGoneAreReplacedAtOnceUnlessTheMapMayBeWrong() {
    cluster(100);
    step(false, MOST);
    List<String> lost = List.copyOf(used.keySet()).subList(0, 3);
    nics.removeIf(nic -> lost.contains(nic.name()));
    assertThat(step(false, MOST).dropped()).as("their paths still work").isEmpty();
    lost.forEach(name -> used.put(name, false));
    assertThat(step(true, MOST).dropped()).as("the map is stale").isEmpty();
    NicChoice.Change change = step(false, MOST);
    assertThat(change.dropped()).containsExactlyInAnyOrderElementsOf(lost);
    assertThat(change.taken()).hasSize(3);
    assertThat(used).hasSize(MOST);
  }

  @Test
  void whenAllFailTheFaultIsNearAndFewAreTried() {
    cluster(1000);
    step(false, MOST);
    taken = 0;
    for (int second = 0; second < 60; second++) {
      used.replaceAll((_, _) -> false);
      pass(Duration.ofSeconds(1));
      step(false, MOST);
    }
    assertThat(taken).isBetween(5, 12);
    assertThat(used).hasSize(MOST);
  }

  @Test
  void aLowerLimitTakesOutTheUnfitFirst() {
    cluster(100);
    step(false, MOST);
    List<String> names = List.copyOf(used.keySet());
    used.put(names.get(5), false);
    assertThat(step(false, 7).dropped()).containsExactly(names.get(5));
    step(false, 3);
    assertThat(used).hasSize(3);
    step(false, 4);
    assertThat(used).hasSize(4);
  }

  @Test
  void manyBondsShareAllNicsAndLeaveTheBusyAlone() {
    cluster(250);
    for (int i = 0; i < 100; i++) {
      nics.set(i * 10, nics.get(i * 10).withLoad(100));
    }
    NicMap map = map(false);
    Map<String, Integer> users = new HashMap<>();
    for (int bond = 0; bond < 250; bond++) {
      choice = new NicChoice("n%04d/all".formatted(bond), clock);
      for (NicRecord nic : choice.next(map, _ -> true, Map.of(), MOST).taken()) {
        users.merge(nic.name(), 1, Integer::sum);
      }
    }
    // 2,000 places on 1,000 NICs: two each in the mean.
    assertThat(users.values()).allMatch(count -> count <= 12);
    assertThat(users).hasSizeBetween(700, 900);
    int busy = 0;
    for (int i = 0; i < 100; i++) {
      busy += users.getOrDefault(nics.get(i * 10).name(), 0);
    }
    assertThat(busy).as("places on NICs without free capacity").isLessThan(20);
  }
}
