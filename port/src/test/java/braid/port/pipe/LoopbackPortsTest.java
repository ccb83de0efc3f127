package braid.port.pipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoopbackPortsTest {
  @Test
  void portsAreDistinctFreeAndNotEphemeral() throws IOException {
    Path setting = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    String[] range = Files.readAllLines(setting).getFirst().split("\t", -1);
    List<Integer> ports = Stream.generate(LoopbackPorts::reserve).limit(20).toList();
    assertThat(ports)
        .doesNotHaveDuplicates()
        .noneMatch(at -> at >= Integer.parseInt(range[0]) && at <= Integer.parseInt(range[1]));
    for (int port : ports) {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }
  }
}
