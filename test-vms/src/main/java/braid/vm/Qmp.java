package braid.vm;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Talks to a QEMU over its machine protocol socket: one command at a time, events are skipped.
/// Thread safe.
public final class Qmp implements AutoCloseable {
  private final SocketChannel channel;
  private final BufferedReader in;
  private final OutputStream out;

  private Qmp(SocketChannel channel) {
    this.channel = channel;
    this.in =
        new BufferedReader(
            new InputStreamReader(Channels.newInputStream(channel), StandardCharsets.UTF_8));
    this.out = Channels.newOutputStream(channel);
  }

  /// Leaves the capabilities phase.
  ///
  /// @param channel to QEMU, just connected; closed with this
  /// @return closed by the caller
  static Qmp on(SocketChannel channel) {
    try {
      Qmp qmp = new Qmp(channel);
      qmp.read(); // the greeting
      qmp.execute("qmp_capabilities", JsonNodeFactory.instance.objectNode());
      return qmp;
    } catch (IOException e) {
      throw new TestbedException("QEMU does not greet", e);
    }
  }

  /// Runs a command.
  ///
  /// @param command its name
  /// @param arguments empty if it has none
  /// @return what is under "return"
  public synchronized JsonNode execute(String command, ObjectNode arguments) {
    ObjectNode request =
        JsonNodeFactory.instance.objectNode().put("execute", command).set("arguments", arguments);
    try {
      out.write((request + "\n").getBytes(StandardCharsets.UTF_8));
      out.flush();
      while (true) {
        ObjectNode answer = read();
        if (answer.get("error") != null) {
          throw new TestbedException("QMP " + request + ": " + answer.get("error"));
        } else if (answer.get("return") != null) {
          return answer.get("return");
        }
      }
    } catch (IOException e) {
      throw new TestbedException("QMP " + request + ": QEMU is gone", e);
    }
  }

  /// Plugs or unplugs the cable of a NIC, as the guest sees it.
  ///
  /// @param nic its device's id: nic0 is the first
  /// @param up plugged
  public void setLink(String nic, boolean up) {
    execute("set_link", JsonNodeFactory.instance.objectNode().put("name", nic).put("up", up));
  }

  private ObjectNode read() throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new IOException("closed by QEMU");
    }
    return JsonMapper.shared().readTree(line).asObject();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new TestbedException("closing QMP", e);
    }
  }
}
