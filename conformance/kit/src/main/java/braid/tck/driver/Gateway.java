package braid.tck.driver;

import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.tck.program.EchoServer;
import braid.tck.program.StartException;
import braid.tck.report.Connector;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.GatewayFrames;
import braid.tck.wire.Packet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The connector of a device that is its guest's gateway, with what the kit has found out about it.
/// Such a device has no far end, so its replies to pings stand in for the frames of one.
public final class Gateway implements Connector {
  private static final int ROUTER = 3;
  private static final int SERVER = 54;

  private final Connector connector;
  private final EchoServer.Starter server;

  /// Null if the gateway has not answered ARP.
  private @Nullable GatewayFrames frames;

  /// Why no frames can be received; empty if the gateway answers pings.
  private String obstacle = "";

  /// Whether the obstacle is a fault of the device, and not mere silence.
  private boolean faulty;

  private Gateway(Connector connector, EchoServer.Starter server) {
    this.connector = connector;
    this.server = server;
  }

  /// Asks a device for its addresses, and whether it answers pings, in a session of its own.
  ///
  /// @param address its IPv4 address, or 0 to ask by DHCP
  public static Gateway find(Subject subject, int address, EchoServer.Starter server) {
    Gateway found = new Gateway(subject.connector(), server);
    try (NetDriver driver = NetDriver.attach(subject, Setup.SPLIT)) {
      GatewayFrames to =
          address == 0
              ? lease(driver)
              : new GatewayFrames(driver.mac(), beside(address), 0, address);
      long mac = ask(driver, to::arpRequest, to::isArpReply, "ARP").source();
      GatewayFrames known = new GatewayFrames(to.guestMac(), to.guest(), mac, to.gateway());
      found.frames = known;
      ask(driver, () -> known.ping(64, 0), known::isPingReply, "ping");
    } catch (NotApplicable e) {
      found.obstacle = String.valueOf(e.getMessage());
    } catch (RuleViolation | IllegalStateException | LinuxException e) {
      found.obstacle = "the gateway could not be asked: " + e.getMessage();
      found.faulty = true;
    }
    return found;
  }

  /// User-mode networks keep the lowest addresses for themselves, and give their guest the 15th.
  private static int beside(int gateway) {
    return (gateway & ~0xff) | ((gateway & 0xff) == 15 ? 16 : 15);
  }

  private static GatewayFrames lease(NetDriver driver) {
    GatewayFrames nobody = new GatewayFrames(driver.mac(), 0, 0, 0);
    byte[] offer =
        ask(
                driver,
                () -> nobody.dhcp(GatewayFrames.DISCOVER, 0),
                GatewayFrames::isDhcpReply,
                "DHCP; give its address with --gateway")
            .frame();
    GatewayFrames leased =
        new GatewayFrames(
            driver.mac(),
            GatewayFrames.offeredAddress(offer),
            0,
            GatewayFrames.optionAddress(offer, ROUTER));
    driver.send(
        Packet.of(leased.dhcp(GatewayFrames.REQUEST, GatewayFrames.optionAddress(offer, SERVER))));
    return leased;
  }

  /// Repeats a request until it is answered, and passes over all other frames.
  ///
  /// @param protocol names the request in the reason
  /// @throws NotApplicable if no answer comes, which no rule of a device demands
  public static Packet ask(
      NetDriver driver, Supplier<byte[]> request, Predicate<byte[]> isReply, String protocol) {
    List<Packet> replies = new ArrayList<>();
    driver.happensAfter(
        () -> driver.send(Packet.of(request.get())),
        () -> {
          Arrival arrival = driver.receive();
          return arrival != null
              && isReply.test(arrival.packet().frame())
              && replies.add(arrival.packet());
        });
    if (replies.isEmpty()) {
      driver.answers();
      throw new NotApplicable("the gateway does not answer " + protocol);
    }
    return replies.getFirst();
  }

  /// Returns the subject's gateway, or null if it is none.
  public static @Nullable Gateway of(Subject subject) {
    return subject.connector() instanceof Gateway gateway ? gateway : null;
  }

  /// Returns the requests for this gateway.
  ///
  /// @throws NotApplicable if it has never answered
  public GatewayFrames frames() {
    if (frames == null) {
      throw new NotApplicable(obstacle);
    }
    return frames;
  }

  /// Starts the echo server behind this gateway, and returns what ends it.
  ///
  /// @throws NotApplicable if the kit cannot provide one
  public Runnable startEchoServer(String address) {
    try {
      return server.startEchoServer(address);
    } catch (StartException e) {
      throw new NotApplicable(String.valueOf(e.getMessage()));
    }
  }

  /// A gateway need not answer, but it must not break its ring or end the session when it is asked.
  ///
  /// @throws RuleViolation if it did that in [#find]
  void requireNoFault() {
    if (faulty) {
      throw new RuleViolation(obstacle);
    }
  }

  /// Returns why the gateway cannot stand in for a far end, or nothing if it can.
  public String obstacle() {
    return obstacle;
  }

  @Override
  public UnixSocket open(Path socket, int patienceMillis) {
    return connector.open(socket, patienceMillis);
  }
}
