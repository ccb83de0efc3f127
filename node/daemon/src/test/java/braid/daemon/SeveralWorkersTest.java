package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Guests whose devices have workers of their own reach each other and the NICs as if there were
/// one worker.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("real")
@Tag("extended")
class SeveralWorkersTest {
  private static final String ID = "bw" + ProcessHandle.current().pid() + "-";
  private static final int FRAMES = 100;
  private static final int BURST = 20;

  @TempDir Path dir;

  private final List<TestGuest> guests = new ArrayList<>();
  private Node node;

  private Path write(String nicOfVm3) throws IOException {
    Path file = dir.resolve("braid.yaml");
    return Files.writeString(
        file,
        """
        node: alpha
        workers: 3
        nics:
          a0: {tap: ID0, bridge: IDb}
          a1: {tap: ID1, bridge: IDb}
          a2: {tap: ID2, bridge: IDc}
        guests:
          vm1: {socket: vm1.sock, nic: a0}
          vm2: {socket: vm2.sock, nic: a0}
          vm3: {socket: vm3.sock, nic: NIC}
        control: node.sock
        """
            .replace("ID", ID)
            .replace("NIC", nicOfVm3));
  }

  @BeforeEach
  void start() throws IOException {
    Path file = write("a1");
    node =
        Node.start(
            NodeYaml.located(file),
            new Node.Source("test", () -> NodeYaml.located(file)),
            () -> {});
    for (String name : List.of("vm1", "vm2", "vm3")) {
      guests.add(new TestGuest(dir.resolve(name + ".sock")));
    }
    await().until(() -> guests.stream().allMatch(TestGuest::up));
  }

  @AfterEach
  void end() {
    guests.forEach(TestGuest::close);
    node.close();
  }

  /// Each sends in turn; all others get everything.
  private void allReachAll() {
    for (TestGuest sender : guests) {
      long mac = sender.offered();
      int[] got = new int[guests.size()];
      for (int sent = 0; sent < FRAMES; sent++) {
        sender.send(mac);
        int wanted = sent + 1;
        await()
            .pollInterval(1, TimeUnit.MILLISECONDS)
            .until(() -> {
              boolean all = true;
              for (int i = 0; i < got.length; i++) {
                got[i] += guests.get(i).received(mac);
                all &= guests.get(i).equals(sender) || got[i] >= wanted;
              }
              return all;
            });
      }
      assertThat(got).as("own frames do not come back").contains(0).containsOnly(0, FRAMES);
    }
  }

  @Test
  void framesCrossBetweenWorkersAndThroughTheKernelsBridge() {
    allReachAll();
  }

  /// vm1 and vm3 begin on one worker, and only they have something to say to each other.
  @Test
  void twoBusyGuestsOfOneWorkerArePartedAndLoseNothing() throws IOException {
    Path file = dir.resolve("braid.yaml");
    Files.writeString(
        file, Files.readString(file).replace("vm2.sock, nic: a0", "vm2.sock, nic: a2"));
    assertThat(node.reload()).isNotNull();
    assertThat(owner("vm1")).isEqualTo(owner("vm3")).isNotEqualTo(owner("vm2"));
    long mac = guests.getFirst().offered();
    int sent = 0;
    int got = 0;
    while (owner("vm1") == owner("vm3") || sent % FRAMES != 0) {
      for (int i = 0; i < BURST; i++) {
        guests.getFirst().send(mac);
      }
      sent += BURST;
      while (got < sent) {
        got += guests.get(2).received(mac);
      }
    }
    write("a1");
    assertThat(node.reload()).isNotNull();
    allReachAll();
  }

  private int owner(String guest) {
    return node.wiring.guests().stream()
        .filter(each -> each.spec().name().equals(guest))
        .findFirst()
        .orElseThrow()
        .vhost()
        .orElseThrow()
        .device()
        .owner(0);
  }

  @Test
  void aGuestMovesToAnotherNicAndComesBackAfterItsDriverLeft() throws IOException {
    write("a0");
    assertThat(node.reload()).isNotNull();
    allReachAll();
    guests.removeFirst().close();
    await().until(() -> node.status().guests().stream().anyMatch(guest -> !guest.attached()));
    guests.add(new TestGuest(dir.resolve("vm1.sock")));
    await().until(() -> guests.stream().allMatch(TestGuest::up));
    allReachAll();
  }
}
