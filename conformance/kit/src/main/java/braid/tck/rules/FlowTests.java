package braid.tck.rules;

import braid.tck.driver.BufferLayout;
import braid.tck.driver.EchoFlow;
import braid.tck.driver.Gateway;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.program.EchoServer;
import braid.tck.report.Case;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.FlowFrames;
import braid.tck.wire.GatewayFrames;
import braid.tck.wire.Packet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The data that a gateway carries between its guest and a server. It often reads that from a socket
/// straight into the receive buffers, with code of its own for each protocol and version of IP.
final class FlowTests {
  /// Each flow has another port, because a gateway may remember earlier ones.
  private static final AtomicInteger FLOWS = new AtomicInteger();

  private static final int FIRST_PORT = 20_000;
  private static final int PORTS = 10_000;

  /// The longest frames fill such a buffer exactly.
  private static final Setup WHOLE = Setup.SPLIT.may(Bits.GUEST_CSUM).buffers(1526);

  /// The ring holds all that the kit has in flight, so the gateway need drop nothing.
  private static final Setup MERGED = WHOLE.must(Bits.MRG_RXBUF).buffers(200).size(128);

  private FlowTests() {}

  static List<Case> all() {
    List<Case> cases = new ArrayList<>();
    add(cases, "datagrams over IPv4", EchoServer.IPV4, EchoFlow::exchangeDatagrams);
    add(cases, "datagrams over IPv6", EchoServer.IPV6, EchoFlow::exchangeDatagrams);
    add(cases, "a stream over IPv4", EchoServer.IPV4, EchoFlow::exchangeStream);
    add(cases, "a stream over IPv6", EchoServer.IPV6, EchoFlow::exchangeStream);
    return List.copyOf(cases);
  }

  private static void add(List<Case> cases, String what, String server, Consumer<EchoFlow> use) {
    String name = "a gateway carries " + what;
    cases.add(
        Case.keeps(
            name, List.of("2.7.8-2", "2.7.8.2-2"), subject -> run(subject, WHOLE, server, use)));
    cases.add(
        Case.keeps(
            name + " in merged buffers",
            List.of("5.1.6.4.1-2", "5.1.6.4.1-3", "5.1.6.4.1-4"),
            subject -> run(subject, MERGED, server, use)));
  }

  private static Outcome run(Subject subject, Setup setup, String server, Consumer<EchoFlow> use) {
    Gateway gateway = GatewayTests.gateway(subject);
    GatewayFrames link = gateway.frames();
    FlowFrames frames =
        new FlowFrames(
            link,
            FIRST_PORT + FLOWS.getAndIncrement() % PORTS,
            new InetSocketAddress(InetAddress.ofLiteral(server), EchoServer.PORT));
    Runnable endServer = gateway.startEchoServer(server);
    try (NetDriver driver = NetDriver.connect(subject, setup)) {
      driver.receiveLayout(BufferLayout.WHOLE.poisoned());
      driver.agree();
      driver.share();
      driver.start();
      driver.send(Packet.of(link.arpRequest()));
      EchoFlow flow = new EchoFlow(driver, frames);
      use.accept(flow);
      if (driver.has(Bits.MRG_RXBUF) && !flow.merged()) {
        throw new NotApplicable("no frame of the gateway needed several buffers");
      }
      return Outcome.KEPT;
    } finally {
      endServer.run();
    }
  }
}
