package braid.control.page;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.EventHub;
import braid.control.Json;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OverviewTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  private static NodeView.Guest guest(String name, boolean attached, String refusal) {
    return device(name, attached, refusal, "");
  }

  private static NodeView.Guest device(
      String name, boolean attached, String refusal, String sendsThrough) {
    return new NodeView.Guest(
        name,
        "/s",
        attached,
        "02:00:00:00:00:01",
        1500,
        "bond0",
        refusal,
        1,
        "server",
        "",
        false,
        "",
        false,
        "",
        false,
        attached,
        sendsThrough);
  }

  private static PageState state(
      boolean bondUp, List<Condition> conditions, NodeView.Guest... guests) {
    NodeView.Member member =
        new NodeView.Member(
            "a0", "alpha", "up", true, false, bondUp, 1_000, 0, 0, 0, 0, 0, "", "", 0, "");
    NodeView.Member lender =
        new NodeView.Member(
            "beta/b0", "beta", "up", false, false, bondUp, 1_000, 0, 1, 0, 0, 0, "", "", 0, "");
    NodeView.Status status =
        new NodeView.Status(
            "alpha",
            "1",
            1,
            NOW,
            "f",
            NOW,
            true,
            conditions,
            List.of(),
            List.of(),
            new NodeView.Directory("none", false, "", 0, List.of(), List.of(), List.of()),
            List.of(guests),
            List.of(
                new NodeView.Bond(
                    "bond0",
                    "active-backup",
                    bondUp,
                    1_000,
                    "a0",
                    Map.of(),
                    List.of(member, lender),
                    List.of(),
                    false,
                    List.of())),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            NodeView.FrontEnd.NONE,
            List.of());
    return new Overview(status, Map.of(), Map.of()).state(NOW, new History(1), new Recent());
  }

  @Test
  void theHeadlineSaysWhetherGuestsHaveTheirNetwork() {
    NodeView.Guest vm1 = guest("vm1", true, "");
    NodeView.Guest vm2 = guest("vm2", true, "");
    NodeView.Guest off = guest("off", false, "");
    assertThat(state(true, List.of(), vm1, vm2, off))
        .returns("All 2 guests have their network", PageState::headline)
        .returns(Level.OK, PageState::level);
    assertThat(state(true, List.of(), vm1).headline()).isEqualTo("vm1 has its network");
    assertThat(state(true, List.of(), off).headline()).isEqualTo("No guest is connected");
    assertThat(state(true, List.of()).headline()).isEqualTo("This node has no guests");
    assertThat(state(false, List.of(), vm1, vm2, off))
        .returns("2 of 2 guests have no network", PageState::headline)
        .returns(Level.FAULT, PageState::level);
    assertThat(state(true, List.of(), vm1, guest("vm2", true, "its address is another's")))
        .returns("vm2 has no network", PageState::headline)
        .returns("its address is another's", state -> state.guests().get(1).says());
  }

  @Test
  void noGuestHasItsNetworkWhileNoNicReachesTheLan() {
    Condition silent = Condition.of(Kind.LAN_UNREACHABLE, "bond0", Level.FAULT, "no LAN", "");

    assertThat(state(true, List.of(silent), guest("vm1", true, "")).headline())
        .isEqualTo("vm1 has no network");
  }

  @Test
  void aPerNicGuestIsOneGuestOnTheNicsThatItSendsThrough() {
    PageState state =
        state(true, List.of(), device("vm1", true, "", ""), device("vm1:2", true, "", "beta/b0"));

    assertThat(state.headline()).isEqualTo("vm1 has its network");
    assertThat(state.guests().getFirst().nics()).containsExactly("beta/b0");
    assertThat(state.bonds().getFirst().members())
        .extracting(PageState.Member::active)
        .containsExactly(false, true);
  }

  @Test
  void aNicThatAConditionWarnsOfIsMarked() {
    Condition lossy = Condition.of(Kind.MEMBER_LOSSY, "bond0 beta/b0", Level.WARNING, "loses", "");

    assertThat(state(true, List.of(lossy)).nics())
        .singleElement()
        .returns(Level.WARNING, PageState.Nic::level)
        .returns("impaired", PageState.Nic::says);
  }

  @Test
  void aFaultOfTheNicBehindAGuestIsTheGuests() {
    Condition nic = Condition.of(Kind.NIC_UNCONNECTED, "a0", Level.FAULT, "leads nowhere", "");
    Condition other = Condition.of(Kind.NIC_UNCONNECTED, "a9", Level.FAULT, "leads nowhere", "");
    assertThat(state(true, List.of(nic), guest("vm1", true, "")).guests().getFirst())
        .returns(Level.FAULT, PageState.Guest::level)
        .returns("leads nowhere", PageState.Guest::says);
    assertThat(state(true, List.of(other), guest("vm1", true, "")).guests().getFirst().level())
        .isEqualTo(Level.OK);
  }

  @Test
  void ratesAreThoseOfPortsSeenFromTheGuests() {
    try (PaintedNode node = new PaintedNode()) {
      Map<String, OutIn> first = Rates.bytes(node.status());
      assertThat(first.keySet())
          .contains("guest db", "nic a0", "nic beta/b0", "member bond0 a0", "member flow beta/b0")
          .doesNotContain("nic gamma/c0");
      Rates rates = new Rates();
      assertThat(rates.next(Map.of("guest vm1", new OutIn(5_000, 100)), 0))
          .containsEntry("guest vm1", OutIn.NONE);
      assertThat(
              rates.next(
                  Map.of("guest vm1", new OutIn(6_000, 50), "nic a0", new OutIn(9, 9)),
                  2_000_000_000L))
          .containsEntry("guest vm1", new OutIn(4_000, 0))
          .containsEntry("nic a0", OutIn.NONE);
    }
  }

  @Test
  void aLargeClusterIsCutAndTold() {
    try (PaintedNode node = new PaintedNode()) {
      node.moreGuests = 2_000;
      node.moreNics = 500;
      PageState state =
          new Overview(node.status(), Map.of(), Map.of()).state(NOW, new History(1), new Recent());
      assertThat(state.guests()).hasSize(Overview.THINGS_MAX);
      assertThat(state.headline()).isEqualTo("All 2003 guests have their network");
      assertThat(state.notes()).containsExactly("980 more guests are not shown");
      assertThat(Json.line(Json.of(state))).hasSizeLessThan(500_000);
    }
  }

  @Test
  void manyEventsAreFewLinesAndFailovers() {
    Recent recent = new Recent();
    for (int i = 0; i < 10_000; i++) {
      NodeEvent event =
          i % 2 == 0
              ? new NodeEvent.ActiveChanged("bond0", "a0", "a1", "carrier", 0, 0, 0)
              : new NodeEvent.MemberLeft("flow" + i, "a0", "carrier", 0, 0, 0);
      recent.add(new EventHub.Entry(i + 1, NOW.plusNanos(i * 100_000L), event));
    }
    assertThat(recent.lines()).hasSize(Recent.LINES_MAX);
    assertThat(recent.failovers()).hasSize(Recent.FAILOVERS_MAX);
    assertThat(recent.failovers().getFirst()).returns(1, Recent.Failover::count);
    assertThat(recent.failovers())
        .filteredOn(each -> each.bond().equals("bond0"))
        .containsExactly(new Recent.Failover(NOW, "bond0", "a0", "a1", 5_000));
  }
}
