package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.host.rights.NodeRights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostChecksTest {
  @TempDir private Path root;

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private Finding check(String subject) {
    return HostChecks.of(root, NodeRights.ofThisProcess(root)).stream()
        .filter(each -> each.subject().equals(subject))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aUserWithoutCapabilitiesCannotRunANode() throws IOException {
    write("proc/self/status", "Name:\tjava\nCapEff:\t0000000000000000\n");
    assertThat(check("rights").level()).isEqualTo(Level.WARNING);
    write("proc/self/status", "Name:\tjava\nCapEff:\t0000000000001000\n");
    assertThat(check("rights").level()).as("without packet sockets").isEqualTo(Level.WARNING);
    write("proc/self/status", "Name:\tjava\nCapEff:\t0000000000003001\n");
    assertThat(check("rights").level()).isEqualTo(Level.OK);
  }

  @Test
  void aLowLimitOfLockedMemoryIsToldUnlessItDoesNotBind() throws IOException {
    String limits = "Max locked memory         8388608              8388608              bytes \n";
    write("proc/self/limits", limits);
    assertThat(check("locked memory").text()).startsWith("8192 KiB, too little");
    write("proc/self/status", "CapEff:\t0000000000004000\n");
    assertThat(check("locked memory").level()).isEqualTo(Level.OK);
    write("proc/self/status", "CapEff:\t0000000000000000\n");
    write("proc/self/limits", limits.replace("8388608", "unlimited"));
    assertThat(check("locked memory").level()).isEqualTo(Level.OK);
  }

  @Test
  void theServiceIsJudgedByItsUnitAndNotByThisProcess() throws IOException {
    write("proc/self/status", "CapEff:\t000001ffffffffff\n");
    String unit =
        """
        LoadState=loaded
        User=braid
        LimitMEMLOCKSoft=65536
        CapabilityBoundingSet=cap_chown cap_net_admin
        AmbientCapabilities=cap_chown cap_net_admin cap_net_raw
        """;
    assertThat(HostChecks.of(root, NodeRights.ofUnit(unit).orElseThrow()))
        .filteredOn(finding -> finding.level() == Level.WARNING)
        .extracting(Finding::text)
        .containsExactly(
            "the service may not run a node",
            "64 KiB, too little for NICs of the kinds 'xdp' and 'vfio'");
    assertThat(NodeRights.ofUnit("LoadState=not-found\n")).isEmpty();
  }

  @Test
  void aPacketFilterThatSeesBridgedFramesIsTold() throws IOException {
    assertThat(check("bridges").level()).isEqualTo(Level.OK);
    write("proc/sys/net/bridge/bridge-nf-call-arptables", "0\n");
    assertThat(check("bridges").level()).isEqualTo(Level.OK);
    write("proc/sys/net/bridge/bridge-nf-call-ip6tables", "1\n");
    assertThat(check("bridges").remedy()).contains("FORWARD").doesNotContain("=0");
  }

  @Test
  void whatOnlySomeNeedIsNoWarning() throws IOException {
    assertThat(check("IOMMU").text()).startsWith("off");
    Files.createDirectories(root.resolve("sys/kernel/iommu_groups/0"));
    assertThat(check("IOMMU").text()).isEqualTo("1 group of devices");
    write("proc/meminfo", "HugePages_Free:       16\n");
    assertThat(check("huge pages").text()).isEqualTo("16 free");
  }

  @Test
  void sharedMemoryWithoutHugePagesGetsAdvice() throws IOException {
    String file = "sys/kernel/mm/transparent_hugepage/shmem_enabled";
    write(file, "always within_size advise [never] deny force\n");
    assertThat(check("huge pages").remedy()).contains("'advise'", file);
    write(file, "always within_size [advise] never deny force\n");
    assertThat(check("huge pages").remedy()).isEmpty();
  }

  @Test
  void aKernelThatCountsWaitingAsIowaitIsNamed() {
    assertThat(HostChecks.ioUring(root, false).text()).contains("iowait");
    assertThat(HostChecks.ioUring(root, true).text()).isEqualTo("allowed");
  }

  @Test
  void ioUringForRootAloneIsNotEnoughForTheServices() throws IOException {
    write("proc/sys/kernel/io_uring_disabled", "1\n");
    write("proc/sys/kernel/io_uring_group", "-1\n");
    assertThat(HostChecks.ioUring(root, true).remedy()).contains("/etc/sysctl.d/");
    write("proc/sys/kernel/io_uring_group", "107\n");
    assertThat(HostChecks.ioUring(root, true).level()).isEqualTo(Level.OK);
  }

  @Test
  void thisMachineCanRunANode() {
    assertThat(HostChecks.all())
        .anySatisfy(ring -> {
          assertThat(ring.subject()).isEqualTo("io_uring");
          assertThat(ring.level()).isEqualTo(Level.OK);
        });
  }
}
