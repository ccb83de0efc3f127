package braid.vm;

import braid.tck.program.QmpClient;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Runs commands of QEMU's machine protocol, and waits for their results. Thread safe.
public final class Qmp implements AutoCloseable {
  private final QmpClient client;

  /// Waits until QEMU takes commands.
  ///
  /// @param channel to QEMU, just connected; closed with this
  Qmp(SocketChannel channel) {
    client = QmpClient.open(channel, _ -> {});
    execute("query-version", JsonNodeFactory.instance.objectNode());
  }

  /// Runs a command.
  ///
  /// @param command its name
  /// @param arguments empty if it has none
  /// @return what is under "return"
  public JsonNode execute(String command, ObjectNode arguments) {
    String request = "QMP " + command + " " + arguments + ": ";
    try {
      return client.execute(command, arguments).get();
    } catch (ExecutionException e) {
      throw new TestbedException(request + Objects.requireNonNull(e.getCause()).getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TestbedException(request + "interrupted", e);
    }
  }

  /// Plugs or unplugs the cable of a NIC, as the guest sees it.
  ///
  /// @param nic its device's id: nic0 is the first
  /// @param up plugged
  public void setLink(String nic, boolean up) {
    execute("set_link", JsonNodeFactory.instance.objectNode().put("name", nic).put("up", up));
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw new TestbedException("closing QMP", e);
    }
  }
}
