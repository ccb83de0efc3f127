package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Machine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The front-end in guests whose kernels were booted with unusual options.
@Tag("real")
@Tag("long")
class GuestKernelOptionsTest {
  private static final String ADDRESS = "10.77.0.50";

  private final PackagedHosts hosts = new PackagedHosts("guest-kernel-options");

  @AfterEach
  void end() {
    hosts.close();
  }

  private FrontEndVm boot(int mebibytes, String options) {
    Machine host = hosts.add("alpha");
    hosts.start(host, "braid node");
    String printed =
        host.shell(String.join(" ", FrontEndVm.configCommand("vm1", mebibytes)) + " 2>/dev/null");
    FrontEndVm.Definition definition = FrontEndVm.define("vm1", printed, host.file("/run"));
    definition.machine().memory(mebibytes).kernelWord(options);
    return definition.start(hosts.testbed);
  }

  @Test
  void ourDriverLeavesAPageOfOneGibibyteToOthers() {
    FrontEndVm guest = boot(2304, "default_hugepagesz=1G hugepages=1");
    guest.connect(ADDRESS);
    assertThat(guest.vm().check("cat /proc/meminfo"))
        .containsPattern("Hugepagesize: +1048576 kB")
        .containsPattern("HugePages_Free: +1\\b");
  }
}
