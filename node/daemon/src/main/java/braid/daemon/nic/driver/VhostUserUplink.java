package braid.daemon.nic.driver;

import braid.daemon.config.ConfigException;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.port.LinkState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A NIC whose device is a vhost-user back-end, such as a software switch. It needs no privilege.
///
/// The back-end can reach only the driver's own memory, so guests' frames are copied. When the
/// connection is lost the NIC has no carrier, until the transport has connected again.
public final class VhostUserUplink extends DriverUplink {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// The control thread waits this long for a back-end whose socket exists.
  private static final Duration CONNECT = Duration.ofSeconds(5);

  /// The device's address, if the back-end gives none. The NIC's users send from their own.
  private static final long MAC = 0x02L << 40;

  private static final VirtioNetPort.Options OPTIONS =
      new VirtioNetPort.Options(256, 256, VirtioNetPort.Options.DEFAULT.mendNanos());

  private VhostUserUplink(
      NodeThreads threads, DriverPort driver, DmaMemory memory, Consumer<LinkState> changed) {
    super(threads, driver, memory, changed);
  }

  /// Connects to the back-end and starts the driver, on the control thread.
  ///
  /// @param name    the NIC's name
  /// @param changed told of each change of the link, on the worker
  /// @throws ConfigException if no back-end answers, or it is no usable network device
  public static VhostUserUplink open(
      NodeThreads threads, String name, Path socket, Consumer<LinkState> changed) {
    ClosingStack undo = new ClosingStack(LOG);
    try {
      DmaMemory memory = undo.own(DmaMemory.shared(VfioNics.DRIVER_BYTES));
      VhostUserTransport transport =
          undo.own(
              VhostUserTransport.connect(socket, memory, MAC, threads.worker()::submit, CONNECT));
      VirtioNetPort driver =
          undo.own(
              new VirtioNetPort(name, transport, memory, threads.clock(), OPTIONS).withOffloads());
      driver.open();
      return new VhostUserUplink(threads, driver, memory, changed);
    } catch (TransportException e) {
      undo.close();
      throw new ConfigException("nic " + name, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      undo.close();
      throw e;
    }
  }
}
