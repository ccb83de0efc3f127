package braid.vm;

import java.time.Duration;

/// A running virtual machine that takes commands.
public sealed interface Guest extends AutoCloseable permits QemuVm, MovableVm, UmlVm {
  /// Time that a boot may take on a busy machine; it takes a few seconds on an idle one.
  Duration BOOT = Duration.ofMinutes(2);

  /// The process of the machine.
  Child process();

  /// Runs commands inside. The agent answers once the guest is ready.
  Agent agent();

  /// Waits until the guest's init has done its work.
  ///
  /// @param timeout for instance [#BOOT]
  void awaitReady(Duration timeout);

  /// Runs a shell script in the guest that must succeed within a minute.
  ///
  /// @param script for /bin/sh
  /// @return its output
  default String check(String script) {
    return agent().check(script, Duration.ofMinutes(1));
  }

  /// Pings until one request is answered, which must be within a minute.
  ///
  /// @param address of the one that is to answer
  default void pingUntilAnswered(String address) {
    // With its path: the shell of QEMU's guests would take BusyBox's.
    check("until /bin/ping -c 1 -w 1 " + address + "; do sleep 0.1; done");
  }

  /// Ends the machine.
  @Override
  void close();
}
