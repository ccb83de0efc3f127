package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes whose disks have lost what the cluster did since a backup.
@Tag("real")
@Tag("extended")
class RestoredDiskTest {
  private static final long MAC = 0x0200_0000_0001L;

  private HostsWithDisks hosts;

  @BeforeEach
  void start(@TempDir Path folder) {
    hosts = new HostsWithDisks(folder);
    hosts.start("a", "b", "c");
    hosts.runGuest("b", MAC);
  }

  @AfterEach
  void end() {
    hosts.close();
  }

  private void backUp(String host) throws IOException {
    hosts.stop(host);
    hosts.copyDisk(host, "backup");
    hosts.start(host);
    hosts.awaitMembers(host, "a", "b", "c");
  }

  private void restore(String host) throws IOException {
    hosts.stop(host);
    hosts.copyDisk("backup", host);
    hosts.start(host);
  }

  private Ownership moveGuestAround() {
    hosts.runGuest("a", MAC);
    return hosts.runGuest("b", MAC);
  }

  private void awaitRebuild(int number) {
    await().until(() -> Files.exists(hosts.disk("b").resolve("b.log.old-" + number)));
  }

  @Test
  void theOwnersAreRebuiltWhenTheOnlyVoterIsRestoredAndWhenItsLogIsEmptied() throws Exception {
    backUp("a");
    hosts.stop("c");
    hosts.at("a").remove("c");
    Ownership before = moveGuestAround();

    restore("a");
    awaitRebuild(1);
    assertThat(moveGuestAround().token()).isGreaterThan(before.token());
    assertThat(hosts.get("b").revoked(before)).isTrue();
    assertThat(hosts.warnings).anyMatch(line -> line.contains("on a and b contradict each other"));
    assertThat(hosts.at("a").roster().revocations().cutoffs()).containsKey("c");

    hosts.stop("a");
    hosts.discard(hosts.disk("a"));
    hosts.start("a");
    awaitRebuild(2);
    moveGuestAround();
    hosts.at("b").setVoters(Set.of("b"));
    hosts.awaitVoters("b");
  }

  @Test
  void aRestoredVoterThatDecidedAloneDoesNotBringBackTheOldVoters() throws Exception {
    backUp("a");
    hosts.at("a").setVoters(Set.of("a", "b", "c"));
    moveGuestAround();
    hosts.stop("b", "c");

    restore("a");
    for (int i = 1; i < 20; i++) {
      hosts.get("a").claim(MAC + i).join();
    }
    hosts.start("b", "c");

    hosts.awaitVoters("a", "b", "c");
    moveGuestAround();
    hosts.awaitVoters("a", "b", "c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b c"})
  void aRestoredNodeOutsideTheMajorityOnlyCatchesUp(String voters) throws Exception {
    hosts.at("a").setVoters(Set.of(voters.split(" ")));
    backUp("c");
    Ownership before = moveGuestAround();

    restore("c");

    assertThat(hosts.runGuest("b", MAC)).isEqualTo(before);
    assertThat(hosts.runGuest("c", MAC).token()).isEqualTo(before.token() + 1);
  }
}
