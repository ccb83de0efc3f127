package braid.daemon;

import braid.daemon.frontend.ForegroundStack;
import braid.ssi.ActiveChange;
import braid.ssi.BondConfig;
import braid.ssi.BondListener;
import braid.ssi.MemberState;
import java.nio.file.Path;
import java.util.List;

/// `ssi0`: virtio NICs, driven from here, bonded, presented to the kernel as one TAP. They are this
/// machine's own, or devices behind the vhost-user sockets of nodes on this host.
///
/// **Thread**: one control thread starts and closes it.
public final class GuestStack implements AutoCloseable, BondListener {
  /// Its options.
  ///
  /// @param name      of the interface
  /// @param nics      PCI addresses, empty for all virtio NICs
  /// @param sockets   of nodes, to be used instead of NICs; empty for none
  /// @param bond      the bond's settings
  /// @param spinNanos how long the worker polls before it sleeps
  public record Options(
      String name, List<String> nics, List<Path> sockets, BondConfig bond, long spinNanos) {}

  private final ForegroundStack running;

  private GuestStack(ForegroundStack running) {
    this.running = running;
  }

  /// Takes the NICs and brings the interface up.
  ///
  /// @param failed called when the worker stopped by itself
  /// @throws braid.daemon.config.ConfigException when there is no NIC, or not the one named
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static GuestStack start(Options options, Runnable failed) {
    return new GuestStack(
        ForegroundStack.start(
            new ForegroundStack.Options(
                options.name, options.nics, options.sockets, options.bond, options.spinNanos),
            failed));
  }

  /// The worker stopped by itself.
  public boolean failed() {
    return running.failed();
  }

  @Override
  public void activeChanged(ActiveChange change) {
    running.listener().activeChanged(change);
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    running.listener().memberChanged(member, from, to);
  }

  /// Takes everything down in reverse order; the NICs go back to the kernel's driver.
  @Override
  public void close() {
    running.close();
  }
}
