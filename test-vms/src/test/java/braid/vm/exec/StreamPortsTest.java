package braid.vm.exec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Guest;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

/// A program whose guest is lost under it ends with the cause.
@Tag("real")
@Tag("long")
class StreamPortsTest {
  @Test
  void aRebootAndAPauseEachEndTheProgram() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "stream-ports"))) {
      StreamPorts ports = new StreamPorts(testbed, "vm");
      QemuVm.Builder machine = QemuVm.builder("vm").more("-action", "reboot=reset");
      QemuVm vm = machine.more(ports.qemuArguments()).start(testbed);
      vm.awaitReady(Guest.BOOT);
      Launcher guest = new GuestLauncher(vm.agent(), ports);

      assertThatThrownBy(() -> interruptProgram(guest, vm, "system_reset"))
          .hasMessageContaining("it has rebooted");
      assertThatThrownBy(() -> interruptProgram(guest, vm, "stop"))
          .hasMessageContaining("it has not answered");
    }
  }

  /// Gives QEMU a command as soon as a program has printed its one byte.
  private static void interruptProgram(Launcher guest, QemuVm vm, String command) {
    OutputStream trigger =
        new OutputStream() {
          @Override
          public void write(int unused) {
            vm.qmp().execute(command, JsonNodeFactory.instance.objectNode());
          }
        };
    List<String> program = List.of("sh", "-c", "echo; sleep 3600");
    int _ = guest.exec(program, InputStream.nullInputStream(), trigger, System.err);
  }
}
