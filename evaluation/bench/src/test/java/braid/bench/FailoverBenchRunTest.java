package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// `bench failover` in short: DPDK's bond over Open vSwitch and ours below an application of DPDK
/// come through a fault of each kind that they can notice, and so does a default cluster. How long
/// it takes is the bench's business.
@Tag("real")
@Tag("long")
class FailoverBenchRunTest {
  @TempDir Path directory;

  @Test
  void eachContenderComesThroughEachFaultAndIsInTheReport() throws IOException {
    assertThat(rows("dpdk,braid-dpdk"))
        .contains(
            "DPDK net_bonding, Open vSwitch: kill -9",
            "Braid, bond below a DPDK process: carrier off",
            "Braid, bond below a DPDK process: kill -9",
            "Braid, bond below a DPDK process: silent blackhole",
            "Braid, bond below a DPDK process: fabric mended",
            "Braid, bond below a DPDK process: drain undone",
            "Braid, bond below a DPDK process: NIC added again",
            "Braid, bond below a DPDK process: none, as long as node joins again");
  }

  @Test
  void theDefaultsComeThroughASilentPortAndTheLossOfTheFabricPath() throws IOException {
    assertThat(rows("braid-defaults"))
        .contains(
            "Braid, packaged configuration: none",
            "Braid, packaged configuration: silent blackhole",
            "Braid, packaged configuration: carrier off after 750 ms",
            "Braid, packaged configuration: fabric cut");
  }

  private List<String> rows(String contenders) throws IOException {
    Path json = directory.resolve("failover.json");

    int exit =
        new FailoverBench(
                FailoverOptions.parse(
                    List.of(
                        "--faults",
                        "1",
                        "--contenders",
                        contenders,
                        "--standstills",
                        "--json",
                        "" + json)),
                System.out)
            .run();

    assertThat(exit).isZero();
    return JsonMapper.shared()
        .readTree(Files.readString(json))
        .path("results")
        .valueStream()
        .filter(row -> row.path("faults").intValue(0) == 1)
        .map(
            row -> row.path("contender").stringValue("") + ": " + row.path("fault").stringValue(""))
        .toList();
  }
}
