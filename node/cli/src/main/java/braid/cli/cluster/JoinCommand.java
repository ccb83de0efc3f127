package braid.cli.cluster;

import braid.cli.cluster.JoinMessages.Request;
import braid.cli.cluster.JoinMessages.Welcome;
import braid.daemon.config.HostPort;
import braid.pki.Identity;
import braid.pki.JoinToken;
import braid.pki.SigningRequest;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `braid join`: makes this host a node of an existing cluster.
@Command(
    name = "join",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Makes this host a node of a cluster, with a token of 'braid cluster token'.",
      "",
      "Makes the node's key here, gets its certificate from the host that made the token, and writes"
          + " the configuration. Nothing is written unless all goes well."
    },
    footer = {
      "",
      "Examples:",
      "  braid join TOKEN",
      "  braid join TOKEN@192.0.2.7 --node beta --nic b0=macvtap:eth1"
    })
public final class JoinCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "TOKEN[@HOST[:PORT]]",
      description =
          "What 'braid cluster token' printed. With HOST if its host has another address from here.")
  private String token = "";

  @Mixin private HostOptions options = new HostOptions();

  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  public JoinCommand() {}

  @Override
  public Integer call() {
    int at = token.indexOf('@');
    JoinToken read = JoinToken.parse(at < 0 ? token : token.substring(0, at));
    InetSocketAddress there =
        at < 0
            ? read.at()
            : HostOptions.hostPort(
                    "TOKEN" + token.substring(at), token.substring(at + 1), read.at().getPort())
                .resolve();
    NewHost host = NewHost.of(options);
    InstantSource time = InstantSource.system();
    // Before the call: on a slow host this takes longer than the other end waits for a request.
    SigningRequest own = SigningRequest.make(host.node(), new SecureRandom());
    try (JoinCall call = JoinCall.open(read, there, time)) {
      HostPort fabric = host.address(call.localAddress());
      host.check(fabric);
      Welcome welcome = call.ask(new Request(read.secret(), host.node(), own.request()));
      host.write(
          new Identity(welcome.certificate(), own.key()),
          welcome.authorities(),
          fabric,
          welcome.cluster(),
          welcome.members(),
          time.instant());
      call.confirm();
      ClusterCommand.print(spec, host.summary(fabric).stripTrailing());
      return 0;
    }
  }
}
