package braid.daemon.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.bond.MemberChanges.Add;
import braid.daemon.bond.MemberChanges.Candidates;
import braid.daemon.bond.MemberChanges.Change;
import braid.daemon.bond.MemberChanges.Present;
import braid.daemon.bond.MemberChanges.Remove;
import braid.daemon.config.BondSpec;
import braid.directory.Endpoint;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.Staleness;
import braid.fabric.RemoteNic;
import braid.ssi.bond.MemberConfig;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberChangesTest {
  private static final NicMap MAP = map("10.0.0.9");
  private static final NicMap WITHOUT_B =
      new NicMap(2, List.of("a"), 0, List.of(), List.of(), null);
  private static final Candidates OWN = new Candidates(List.of("a0", "a1"), List.of(), Set.of());

  private static NicMap map(String address) {
    Endpoint fabric = new Endpoint(address, 7440);
    NicRecord nic =
        new NicRecord("b", "b0", 1, "tap", 0, true, 1500, List.of(), 0, fabric, List.of());
    return new NicMap(1, List.of("a", "b"), 0, List.of(nic), List.of(), null);
  }

  private static List<Change> compute(String bond, NicMap map, Candidates nics, List<Present> now) {
    return MemberChanges.compute(BondSpec.option("x=" + bond), "a", map, nics, now);
  }

  /// Returns the members that a new bond gets.
  private static List<Present> members(String bond, boolean connected) {
    return compute(bond, MAP, OWN, List.of()).stream()
        .map(Add.class::cast)
        .map(add -> new Present(add.config(), remote(add.remote()), connected))
        .toList();
  }

  private static RemoteNic remote(NicRecord nic) {
    return nic == null
        ? null
        : new RemoteNic(nic.node(), nic.nic(), nic.fabricAddress().socketAddress());
  }

  private static List<String> steps(String bond, NicMap map, Candidates nics, List<Present> now) {
    return compute(bond, map, nics, now).stream()
        .map(change ->
            switch (change) {
              case Add add -> "+" + add.config().name();
              case Remove remove -> "-" + remove.name();
            })
        .toList();
  }

  @Test
  void aNewBondGetsItsOwnNicsFirstAndThenNothingChanges() {
    assertThat(steps("b/b0+a0", MAP, OWN, List.of())).containsExactly("+a0", "+b/b0");
    assertThat(steps("b/b0+a0", MAP, OWN, members("b/b0+a0", false))).isEmpty();
  }

  @Test
  void aNewMemberIsAddedBeforeTheOldOneIsRemoved() {
    assertThat(steps("a1", MAP, OWN, members("a0", true))).containsExactly("+a1", "-a0");
  }

  @Test
  void aMemberWithAnotherRankIsReplaced() {
    long mac = members("a0", true).getFirst().config().mac();
    Present preferred = new Present(new MemberConfig("a0", mac, 7, 0, false), null, false);
    assertThat(steps("a0", MAP, OWN, List.of(preferred))).containsExactly("-a0", "+a0");
  }

  @Test
  void aNodesNewAddressIsUsedOnlyWhenTheSessionIsLost() {
    NicMap moved = map("10.0.0.10");
    assertThat(steps("b/b0", moved, OWN, members("b/b0", true))).isEmpty();
    assertThat(steps("b/b0", moved, OWN, members("b/b0", false))).containsExactly("-b/b0", "+b/b0");
  }

  @Test
  void anUnlistedMemberStaysWhileItsSessionLivesOrTheMapIsStale() {
    NicMap stale =
        new NicMap(
            2, List.of("a"), 3, List.of(), List.of(), new Staleness("1 of 3", Instant.EPOCH));
    assertThat(steps("b/b0", WITHOUT_B, OWN, members("b/b0", true))).isEmpty();
    assertThat(steps("b/b0", stale, OWN, members("b/b0", false))).isEmpty();
    assertThat(steps("b/b0", WITHOUT_B, OWN, members("b/b0", false))).containsExactly("-b/b0");
  }

  @Test
  void aMemberThatIsNoLongerChosenIsRemovedAlthoughItsSessionLives() {
    List<Present> now = members("b/b0", true);
    assertThat(steps("b/*", MAP, OWN, now)).isEmpty();
    assertThat(steps("b/*", MAP, new Candidates(List.of(), List.of(), Set.of("b/b0")), now))
        .containsExactly("-b/b0");
  }
}
