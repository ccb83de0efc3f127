package braid.tck.driver;

import braid.tck.report.NotApplicable;
import braid.tck.wire.GatewayFrames;
import braid.tck.wire.Packet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a gateway look like a device that echoes: the driver sends pings, and each reply is turned
/// back into its ping. One thread.
///
/// @param driver is both ends, and stays its owner's
record GatewayEndpoint(NetDriver driver, GatewayFrames frames) implements TrafficEndpoint {
  /// A test needs the far end's address only to build frames of its own, which no gateway returns.
  ///
  /// @throws NotApplicable always
  @Override
  public long mac() {
    throw new NotApplicable("a gateway does not forward the frames of this test");
  }

  @Override
  public boolean has(long features) {
    return driver.has(features);
  }

  @Override
  public void send(Packet packet) {
    driver.send(packet);
  }

  @Override
  public void sendTogether(List<Packet> packets) {
    driver.sendTogether(packets);
  }

  @Override
  public void sent() {
    driver.sent();
  }

  @Override
  public @Nullable Arrival receive() {
    Arrival arrival = driver.receive();
    if (arrival == null || !frames.isPingReply(arrival.packet().frame())) {
      return arrival;
    }
    Packet ping = new Packet(arrival.packet().header(), frames.pingOf(arrival.packet()));
    return new Arrival(ping, arrival.pair(), arrival.parts(), arrival.hash());
  }

  @Override
  public void close() {}
}
