package braid.vm.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Guest;
import braid.vm.Job;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.UmlVm;
import braid.vm.wiring.FrontEndVm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import tools.jackson.databind.node.JsonNodeFactory;

/// What happens to commands when a test mistreats their guest. Each script here runs in a guest
/// that the test has booted for itself.
@Tag("real")
@Tag("long")
class GuestLauncherTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private Testbed testbed;
  private Launcher guest;

  @BeforeEach
  void open(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName();
    testbed = Testbed.open(Path.of("target", "logs", "guest-launcher", name));
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  private QemuVm bootQemu() {
    QemuLink link = new QemuLink(testbed, "vm");
    QemuVm vm =
        FrontEndVm.quickBoot(QemuVm.builder("vm"))
            .memory(320)
            .more(link.qemuArguments())
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    guest = link.connect("vm", vm.process().pid());
    link.allowReboots();
    return vm;
  }

  private void bootUml() {
    UmlLink link = UmlLink.start(testbed, new UmlVm.Options("vm", 256, List.of(), ""));
    link.vm().awaitReady(Guest.BOOT);
    guest = link.launcher();
  }

  private Job start(String script) {
    return guest.start(List.of("sh", "-c", script));
  }

  private int run(String script) {
    return start(script).awaitExit(PATIENCE);
  }

  @Test
  void aRebootAndAPanicEachEndTheRunningCommandWithTheCause() {
    bootQemu();
    Job running = start("sleep 600");
    assertThat(run("touch /tmp/old; reboot")).isZero();
    assertThatThrownBy(() -> running.awaitExit(PATIENCE))
        .hasMessage("'sh' has no result in vm: it has rebooted");
    assertThat(run("test -e /tmp/old")).isEqualTo(1);

    assertThatThrownBy(() -> run("echo c >/proc/sysrq-trigger"))
        .hasMessageContaining("Kernel panic - not syncing: sysrq triggered crash");
    assertThat(run("exit 3")).isEqualTo(3);
  }

  @Test
  void aCommandThatFailedInAPauseNeverStarts() {
    QemuVm vm = bootQemu();
    Job running = start("sleep 600; touch /tmp/late");
    vm.qmp().execute("stop", JsonNodeFactory.instance.objectNode());

    assertThatThrownBy(() -> run("touch /tmp/late"))
        .hasMessageContaining("has not started in vm: it is paused");
    assertThatThrownBy(() -> running.awaitExit(PATIENCE)).hasMessageContaining("it is paused");

    vm.qmp().execute("cont", JsonNodeFactory.instance.objectNode());
    assertThat(run("while ps | grep 'sleep 60[0]'; do :; done; test -e /tmp/late")).isEqualTo(1);
  }

  @Test
  void qemusGuestTakesCommandsWhateverATestDoesToItsFilesAndProcesses() {
    bootQemu();
    mistreat();
  }

  @Test
  void userModeLinuxDoesSoToo() {
    bootUml();
    mistreat();
  }

  private void mistreat() {
    assertThat(run("test -e /dev/stdin")).isZero();
    for (String script :
        List.of(
            "rm -rf /tmp/* /run/*",
            "busybox killall -q -9 cat dd awk sleep; busybox killall -q sh",
            "mount -o remount,size=4m /tmp; cat /dev/zero >/tmp/full",
            "kill 0")) {
      run(script);
      assertCopies();
    }
    Job running = start("sleep 600");
    assertThatThrownBy(() -> run("kill -9 -1")).hasMessageContaining("was killed");
    assertThatThrownBy(() -> running.awaitExit(PATIENCE)).isInstanceOf(TestbedException.class);
    assertCopies();
  }

  private void assertCopies() {
    byte[] bytes = new byte[500_000];
    new Random(1).nextBytes(bytes);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(guest.exec(List.of("cat"), new ByteArrayInputStream(bytes), out, out)).isZero();
    assertThat(out.toByteArray()).isEqualTo(bytes);
  }

  @Test
  void aCommandBeyondTheLimitWaitsForItsTurn() throws Exception {
    bootUml();
    List<Job> jobs = new ArrayList<>();
    while (jobs.size() < 256) {
      jobs.add(guest.start(List.of("sleep", "600")));
    }
    CompletableFuture<Integer> further = CompletableFuture.supplyAsync(() -> run("exit 4"));
    assertThatThrownBy(() -> further.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

    jobs.getFirst().close();

    assertThat(further.get(1, TimeUnit.MINUTES)).isEqualTo(4);
  }
}
