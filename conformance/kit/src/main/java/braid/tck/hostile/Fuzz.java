package braid.tck.hostile;

import braid.kernel.LinuxException;
import braid.tck.choice.Shrinker;
import braid.tck.report.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Very many short and random sessions against a device, which has to serve the next guest as it
/// did the first, and to hold no more than at first.
///
/// First guests come and go: each negotiates, sets its rings up and leaves. Then hostile sessions
/// follow, see [Script]. When the device does not serve a good guest any more, the last sessions
/// are repeated with fewer and fewer steps, until none can be left out.
///
/// One thread.
public final class Fuzz {
  /// A device that can be started anew.
  public interface Device extends AutoCloseable {
    /// How to reach it.
    Subject subject();

    /// Ends it, if it lives, and starts it.
    void restart();

    /// What its process holds; null when that is unknown or it has ended.
    @Nullable Vitals vitals();

    @Override
    void close();
  }

  /// What came out.
  ///
  /// @param steps    hostile steps that were taken
  /// @param faults   what was wrong with the device, empty when nothing was
  /// @param shortest the shortest way to the fault, a line for each step
  public record Result(long steps, List<String> faults, List<String> shortest) {}

  /// Sessions between two looks whether the device still serves; these are repeated for a fault.
  private static final int BETWEEN = 50;

  /// Sessions before its resources are looked at for the first time: it loads what it needs.
  private static final int WARM_UP = 500;

  /// Descriptors and threads that may be there at some times; a leak makes hundreds.
  private static final int SPARE = 8;

  private static final int MEMORY_PERCENT = 50;
  private static final int SETTLE_LOOKS = 100;
  private static final int TIMES_TOLD = 10;

  /// A fault may need luck: its device may end a session before it has read all of it.
  private static final int TRIES = 3;

  private final Device device;
  private final Random random;
  private final Consumer<String> told;
  private final List<String> faults = new ArrayList<>();
  private List<String> shortest = List.of();
  private long steps;

  private Fuzz(Device device, long seed, Consumer<String> told) {
    this.device = device;
    this.random = new Random(seed);
    this.told = told;
  }

  /// Runs it.
  ///
  /// @param guests that come and go
  /// @param steps  hostile steps at least, 0 for none
  /// @param seed   gives the same sessions again
  /// @param told   gets the progress
  public static Result run(
      Device device, long guests, long steps, long seed, Consumer<String> told) {
    Fuzz fuzz = new Fuzz(device, seed, told);
    fuzz.visits(Math.min(guests, WARM_UP), false);
    fuzz.sessions(Math.min(steps, WARM_UP));
    Vitals first = device.vitals();
    told.accept("at first: " + (first == null ? "unknown" : first));
    if (fuzz.faults.isEmpty()) {
      fuzz.visits(guests, true);
    }
    if (fuzz.faults.isEmpty()) {
      fuzz.sessions(steps);
    }
    if (first != null && fuzz.faults.isEmpty()) {
      fuzz.compare(first);
    }
    return new Result(fuzz.steps, fuzz.faults, fuzz.shortest);
  }

  private boolean serves() {
    try {
      KitGuest.visit(device.subject());
      return true;
    } catch (IllegalStateException | LinuxException _) {
      return false;
    }
  }

  private void visits(long guests, boolean tell) {
    for (long i = 1; i <= guests; i++) {
      try (KitGuest _ = KitGuest.ready(device.subject())) {
        if (tell && i % Math.max(1, guests / TIMES_TOLD) == 0) {
          told.accept("%,d guests came and went: %s".formatted(i, device.vitals()));
        }
      } catch (IllegalStateException | LinuxException e) {
        faults.add("guest %,d found: %s".formatted(i, e.getMessage()));
        return;
      }
    }
  }

  private void sessions(long wanted) {
    long end = steps + wanted;
    long tell = steps + wanted / TIMES_TOLD;
    while (steps < end) {
      List<Script> last = new ArrayList<>();
      for (int i = 0; i < BETWEEN && steps < end; i++) {
        Script script = Script.random(random);
        last.add(script);
        steps += play(script);
      }
      if (!serves()) {
        faults.add("after %,d hostile steps it serves nobody any more".formatted(steps));
        shorten(last);
        return;
      }
      if (steps >= tell && wanted > WARM_UP) {
        tell += wanted / TIMES_TOLD;
        told.accept("%,d hostile steps: %s".formatted(steps, device.vitals()));
      }
    }
  }

  private int play(Script script) {
    try {
      return RandomSession.run(device.subject(), script, true);
    } catch (RuntimeException | InternalError _) {
      // The device hung up, or the guest's own memory is gone (InternalError): both are expected.
      // Whether it still serves shows later.
      return 0;
    }
  }

  private boolean shows(List<Script> scripts) {
    for (int i = 0; i < TRIES; i++) {
      device.restart();
      scripts.forEach(this::play);
      if (!serves()) {
        return true;
      }
    }
    return false;
  }

  private void shorten(List<Script> last) {
    told.accept("it serves nobody any more; looking for the shortest way there");
    if (!shows(last)) {
      faults.add("the last sessions alone do not bring it there again");
      return;
    }
    List<Script> few = new ArrayList<>(Shrinker.of(last, this::shows));
    for (int i = 0; i < few.size(); i++) {
      int at = i;
      List<Long> least = Shrinker.of(few.get(i).steps(), fewer -> shows(changed(few, at, fewer)));
      few.set(i, few.get(i).with(least));
    }
    // With fewer steps, some sessions may have become needless.
    List<String> lines = new ArrayList<>();
    for (Script script : Shrinker.of(few, this::shows)) {
      lines.add("a guest connects and sets its rings up");
      lines.addAll(script.describe());
    }
    shortest = lines;
  }

  private static List<Script> changed(List<Script> scripts, int at, List<Long> steps) {
    List<Script> changed = new ArrayList<>(scripts);
    changed.set(at, changed.get(at).with(steps));
    return changed;
  }

  /// Sessions end a little after their guests.
  private void compare(Vitals first) {
    Vitals last = device.vitals();
    for (int i = 0; i < SETTLE_LOOKS && last != null && more(first, last); i++) {
      SoakNode.pause(100);
      last = device.vitals();
    }
    if (last == null) {
      faults.add("its process ended");
      return;
    }
    told.accept("at last: " + last);
    if (more(first, last)) {
      faults.add("it held %s at first, and %s at last".formatted(first, last));
    }
    if (last.rssKib() * 100 > first.rssKib() * (100 + MEMORY_PERCENT)) {
      faults.add("its memory grew: %s at first, %s at last".formatted(first, last));
    }
  }

  private static boolean more(Vitals first, Vitals last) {
    return last.descriptors() > first.descriptors() + SPARE
        || last.threads() > first.threads() + SPARE;
  }
}
