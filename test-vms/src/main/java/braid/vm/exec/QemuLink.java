package braid.vm.exec;

import braid.tck.program.QmpClient;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// The way to run programs in a QEMU guest: a virtio-serial port for its `vmexecd`, and a monitor
/// whose events say when the guest is reset or paused. Thread safe once it is connected.
public final class QemuLink {
  private final Path port;
  private final Path monitorSocket;
  private final GuestChannel channel;
  private final AtomicInteger resets = new AtomicInteger();
  private volatile @Nullable QmpClient monitor;
  private volatile long pid;
  private volatile @Nullable String pause;

  /// @param name that of the guest's [braid.vm.QemuVm.Builder]
  public QemuLink(Testbed testbed, String name) {
    port = testbed.directory().resolve(name + ".stream0");
    monitorSocket = testbed.directory().resolve(name + ".events");
    channel = new GuestChannel(new ConsoleLog(testbed.logs().resolve(name + ".log")), this::pause);
  }

  /// Returns the arguments that give QEMU the port and the monitor.
  public String[] qemuArguments() {
    return new String[] {
      "-chardev", "socket,id=exec,path=" + port + ",server=on,wait=off",
      "-device", "virtio-serial-pci,id=exec-bus,max_ports=2",
      "-device", "virtserialport,bus=exec-bus.0,chardev=exec,name=braid.exec",
      "-chardev", "socket,id=events,path=" + monitorSocket + ",server=on,wait=off",
      "-qmp", "chardev:events"
    };
  }

  /// Connects to a QEMU that has opened its agent's socket, and so these two before it.
  ///
  /// @param name of the guest in messages
  /// @param qemu the id of its process
  /// @throws TestbedException if QEMU has ended
  public Launcher connect(String name, long qemu) {
    pid = qemu;
    try {
      SocketChannel frames = SocketChannel.open(UnixDomainSocketAddress.of(port));
      channel.connect(
          () -> Channels.newInputStream(frames),
          () -> Channels.newOutputStream(frames),
          Integer.MAX_VALUE);
      monitor =
          QmpClient.open(SocketChannel.open(UnixDomainSocketAddress.of(monitorSocket)), this::take);
    } catch (IOException e) {
      throw new TestbedException("QEMU could not run " + name + ". See its message or its log", e);
    }
    return new GuestLauncher(name, channel);
  }

  private void take(JsonNode message) {
    switch (message.path("event").stringValue("")) {
      case "RESET" -> {
        channel.noteReset();
        resets.incrementAndGet();
      }
      case "BLOCK_IO_ERROR" -> {
        if (message.at("/data/action").stringValue("").equals("stop")) {
          String reason = message.at("/data/reason").stringValue("");
          pause = "QEMU has paused it, because it cannot write its disk (" + reason + ")";
        }
      }
      case "STOP", "SUSPEND" -> pause = Objects.requireNonNullElse(pause, "it is paused");
      case "RESUME", "WAKEUP" -> pause = null;
      default -> {
        // Other events change nothing.
      }
    }
  }

  private @Nullable String pause() {
    return ProcessFamily.isStopped(pid) ? "its QEMU is paused" : pause;
  }

  /// Returns whether the guest takes commands now.
  public boolean isUp() {
    return channel.isUp();
  }

  /// Returns how often the machine has been reset.
  public int resets() {
    return resets.get();
  }

  /// Lets the guest reboot from now on. Until then a kernel that QEMU loads ends QEMU by a reboot,
  /// so that a panic during the boot does not repeat for ever.
  public void allowReboots() {
    Objects.requireNonNull(monitor)
        .send("set-action", JsonNodeFactory.instance.objectNode().put("reboot", "reset"));
  }

  /// Allows reboots, resets the machine, and does not wait.
  public void reset() {
    allowReboots();
    Objects.requireNonNull(monitor).send("system_reset", JsonNodeFactory.instance.objectNode());
  }
}
