package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The library `uml-idle`, under a program that treats signals as user-mode Linux does.
@Tag("real")
@Tag("extended")
class UmlIdleTest {
  /// Tries another handler and puts the first back. Then it gets an interrupt just before it waits,
  /// and waits a second time. It prints its interrupts, and its timers after each wait.
  private static final String IDLE =
      """
      use POSIX;
      my ($interrupts, $timers, $none, $former) = (0, 0, POSIX::SigSet->new, POSIX::SigAction->new);
      sub action { POSIX::SigAction->new(shift, $none, SA_SIGINFO) }
      sigaction(SIGALRM, action(sub { $timers++ }));
      sigaction(SIGPOLL, action(sub { $interrupts++ }));
      sigaction(SIGPOLL, action(sub { die }), $former);
      sigaction(SIGPOLL, $former);
      kill SIGPOLL, $$;
      print $interrupts;
      for (1, 2) { alarm 2; sigsuspend($none); print " $timers" }
      """;

  @Test
  void anInterruptBeforeTheWaitEndsThatWaitAndNoOther() {
    String preload = "LD_PRELOAD=" + GuestFiles.here().umlPreload();
    assertThat(Testbed.run(List.of("env", preload, "perl", "-e", IDLE))).isEqualTo("1 0 1");
  }
}
