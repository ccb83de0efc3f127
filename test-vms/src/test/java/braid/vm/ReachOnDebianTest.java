package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.reach.ReachRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A [ReachRun] in Debian's kernel, which has VLANs and the legacy ebtables. One seed takes minutes
/// there; `-Dbraid.seed=N` chooses other hosts.
@Tag("real")
@Tag("long")
@Tag("clusters")
class ReachOnDebianTest {
  private static final String SCRIPT =
      """
      modprobe -d /run/modules -a bridge br_netfilter veth tun macvlan 8021q crc32c_generic nf_tables \\
        nft_compat xt_physdev xt_tcpudp iptable_filter ebtable_filter ebt_ip sch_ingress cls_u32 cls_bpf act_mirred
      # Each host of the cluster has a /run of its own.
      mkdir /tmp/host && mount --bind /run/host /tmp/host
      app=/tmp/host${app#/run/host}
      cd '/tmp/host%s'
      "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \\
        -Dbraid.app="$app" -cp '%s' %s /run/logs %d %d 2>&1 || { tail -n 20 /run/logs/*; exit 1; }
      """;

  @Test
  void generatedHostsWithVlansDeliverWhatTheyDeliverWithoutBraid() throws IOException {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(entry -> "/tmp/host" + Path.of(entry).toAbsolutePath())
            .collect(Collectors.joining(File.pathSeparator));
    String script =
        SCRIPT.formatted(
            Path.of("").toAbsolutePath(),
            classPath,
            ReachRun.class.getName(),
            Long.getLong("braid.seed", 1),
            Integer.getInteger("braid.seeds", 1));

    String printed = UmlScript.run("reach", script, UmlVm.Kernel.NEW);

    System.out.println(printed);
    assertThat(printed).contains("all seeds passed");
  }
}
