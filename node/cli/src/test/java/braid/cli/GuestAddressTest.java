package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.EventHub;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.health.Level;
import braid.daemon.Node;
import braid.daemon.TestGuest;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NodeYaml;
import braid.directory.FileDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes of one machine, each with a guest that it calls vm1, and real front-ends.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("real")
class GuestAddressTest {
  private static final String ID = "bg" + ProcessHandle.current().pid() + "-";
  private static final int EVENTS = 256;

  /// What a Braid that knew the guest's name only had both nodes print.
  private static final long OLD = MacAddresses.of("vm1");

  @TempDir Path dir;

  private final List<TestGuest> guests = new ArrayList<>();
  private Node alpha;
  private Node beta;

  @BeforeEach
  void start() throws IOException {
    alpha = node("alpha");
    beta = node("beta");
  }

  @AfterEach
  void end() {
    guests.forEach(TestGuest::close);
    beta.close();
    alpha.close();
  }

  private Node node(String name) throws IOException {
    Path file =
        Files.writeString(
            dir.resolve(name + ".yaml"),
            """
            node: NAME
            nics:
              n0: {tap: IDNAME0}
              n1: {tap: IDNAME1}
            guests:
              vm1: {socket: NAME.sock, nic: n0}
              vm2: {socket: NAME2.sock, nic: n1}
            directory: {path: map}
            control: NAME.control
            """
                .replace("ID", ID)
                .replace("tap: " + ID + "NAME", "tap: " + ID + name.charAt(0))
                .replace("NAME", name));
    return Node.start(NodeYaml.located(file), new Node.Source(file.toString(), null), () -> {});
  }

  private TestGuest guest(String socket) {
    TestGuest guest = new TestGuest(dir.resolve(socket));
    guests.add(guest);
    return guest;
  }

  private static NodeView.Guest vm1(Node node) {
    return node.status().guests().getFirst();
  }

  private String owner(long mac) {
    return FileDirectory.ownerIn(dir.resolve("map"), mac).orElse("");
  }

  private static List<NodeEvent> events(Node node) {
    List<NodeEvent> events = new ArrayList<>();
    try (EventHub.Reader reader = node.events().subscribe(EVENTS)) {
      for (var next = reader.next(Duration.ZERO); next != null; next = reader.next(Duration.ZERO)) {
        events.add(next.event());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return events;
  }

  private static List<NodeEvent.GuestRefused> refusals(Node node) {
    return events(node).stream()
        .filter(NodeEvent.GuestRefused.class::isInstance)
        .map(NodeEvent.GuestRefused.class::cast)
        .toList();
  }

  @Test
  void guestsOfOneNameOnTwoNodesHaveAnAddressEach() {
    TestGuest a = guest("alpha.sock");
    TestGuest b = guest("beta.sock");
    assertThat(a.offered())
        .isEqualTo(MacAddresses.ofGuest("alpha", "vm1"))
        .isNotEqualTo(b.offered());
    assertThat(alpha.instructions()).contains("mac=" + MacAddresses.text(a.offered()));
    assertThat(beta.instructions()).contains("mac=" + MacAddresses.text(b.offered()));
    a.send(a.offered());
    b.send(b.offered());
    await().until(() -> owner(a.offered()).equals("alpha") && owner(b.offered()).equals("beta"));
    assertThat(refusals(alpha)).isEmpty();
    assertThat(refusals(beta)).isEmpty();
    assertThat(a.up()).isTrue();
    assertThat(b.up()).isTrue();
  }

  @Test
  void anAddressThatTheFrontEndHasFromAnOlderVersionIsKeptByOneAndAnErrorForTheOther() {
    TestGuest a = guest("alpha.sock");
    a.send(OLD);
    await().until(() -> owner(OLD).equals("alpha"));
    assertThat(vm1(alpha).mac()).isEqualTo(MacAddresses.text(OLD));
    assertThat(a.up()).isTrue();

    TestGuest b = guest("beta.sock");
    b.send(OLD);
    await().until(() -> !refusals(beta).isEmpty());
    assertThat(refusals(beta).getFirst())
        .satisfies(refused -> assertThat(refused.error()).isTrue())
        .satisfies(refused -> assertThat(refused.warning()).isTrue())
        .satisfies(refused ->
            assertThat(refused.text())
                .startsWith("guest vm1: refused, it has no network: MAC address ")
                .contains("belongs to a guest of node alpha. Give one of the two guests another"));
    assertThat(beta.status().failures()).anyMatch(line -> line.contains("guest vm1 is kept off"));
    assertThat(beta.status().conditions().getFirst())
        .satisfies(worst -> assertThat(worst.kind()).isEqualTo("guest-refused"))
        .satisfies(worst -> assertThat(worst.level()).isEqualTo(Level.FAULT))
        .satisfies(worst -> assertThat(worst.remedy()).startsWith("Give one of the two guests"));
    assertThat(vm1(beta).refusal()).contains("belongs to a guest of node alpha");
    assertThat(vm1(alpha).refusal()).isEmpty();
    assertThat(a.up()).isTrue();
    assertThat(owner(OLD)).isEqualTo("alpha");

    // The owner goes: the address is the other's, which was refused once and not again and again.
    guests.remove(a);
    a.close();
    await().until(() -> owner(OLD).equals("beta"));
    await().until(() -> beta.status().failures().stream().noneMatch(line -> line.contains("vm1")));
    await().until(b::up);
    assertThat(refusals(beta)).hasSize(1);
    // Our own driver rests while its link is down.
    assertThat(events(beta)).filteredOn(NodeEvent.GuestDetached.class::isInstance).hasSize(1);
    guests.remove(b);
    b.close();
    await().until(() -> owner(OLD).isEmpty());
  }

  @Test
  void aRefusedGuestThatGoesGivesNothingBackAndMayComeWithAnotherAddress() {
    TestGuest a = guest("alpha.sock");
    a.send(OLD);
    await().until(() -> owner(OLD).equals("alpha"));
    TestGuest b = guest("beta.sock");
    b.send(OLD);
    await().until(() -> !refusals(beta).isEmpty());
    guests.remove(b);
    b.close();
    await().until(() -> !vm1(beta).attached());
    assertThat(owner(OLD)).isEqualTo("alpha");
    TestGuest again = guest("beta.sock");
    await()
        .until(() -> {
          again.send(again.offered());
          return owner(again.offered()).equals("beta");
        });
    assertThat(vm1(beta).mac()).isEqualTo(MacAddresses.text(again.offered()));
    assertThat(refusals(beta)).hasSize(1);
    assertThat(owner(OLD)).isEqualTo("alpha");
  }

  @Test
  void aGuestThatSharesAnAddressOfItsNodeDoesNotGiveItBackForTheOther() {
    TestGuest first = guest("alpha.sock");
    first.send(OLD);
    await().until(() -> owner(OLD).equals("alpha"));
    TestGuest second = guest("alpha2.sock");
    second.send(OLD);
    await().until(() -> alpha.status().guests().get(1).mac().equals(MacAddresses.text(OLD)));
    guests.remove(second);
    second.close();
    await().until(() -> !alpha.status().guests().get(1).attached());
    await()
        .until(() ->
            alpha
                .status()
                .guests()
                .get(1)
                .mac()
                .equals(MacAddresses.text(MacAddresses.ofGuest("alpha", "vm2"))));
    assertThat(owner(OLD)).isEqualTo("alpha");
    assertThat(first.up()).isTrue();
  }
}
