package braid.dev;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several checkouts share the cache of `./dev`, so one at a time may fill it.
class SharedCacheTest {
  /// Each function that fills the cache only prints whether another checkout could take the lock.
  private static final String PRELUDE =
      """
      export ROOT=$0 CACHE=$1
      source "$ROOT/dev.d/base.sh"
      source "$ROOT/dev.d/parts.sh"
      lock() { if flock -n "$CACHE/lock" true; then echo free; else echo held; fi; }
      for need in $(grep -oh '^need_[a-z_]*' "$ROOT"/dev.d/*.sh); do eval "$need() { lock; }"; done
      need_released() { [ "$(lock)" = free ] || echo "the release's own script would wait forever"; }
      need_released_package() { need_released; }
      for step in plan_stages stage in_two_lanes build_{app,jars,package} keep_processors_awake; do
        eval "$step() { :; }"
      done
      """;

  @TempDir Path cache;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "extended",
        "guests",
        "package",
        "transparent",
        "maven",
        "bare",
        "rootless",
        "workflow"
      })
  void aPartFillsItUnderTheLockAndThenReleasesThat(String part) throws IOException {
    assertThat(run("part_" + part + "; lock")).matches("(held\n)+free\n");
  }

  @Test
  void thePackageUpdatesTheJdkUnderTheLockAndBuildsWithoutIt() throws IOException {
    String script =
        """
        source "$ROOT/dev.d/package.sh"
        remove_jars_of_other_commits() { :; }
        refresh_jdk() { lock; }
        build_app() { lock; exit; }
        build_package
        """;

    assertThat(run(script)).isEqualTo("held\nfree\n");
  }

  @Test
  void theHolderDoesNotWaitForItself() throws IOException {
    String impatient = "flock() { command flock -n \"$@\"; }\n";

    assertThat(run(impatient + "with_cache_lock with_cache_lock lock; lock"))
        .isEqualTo("held\nfree\n");
  }

  private String run(String script) throws IOException {
    var shell =
        new ProcessBuilder(
            "bash", "-euc", PRELUDE + script, Checkout.ROOT.toString(), cache.toString());
    try (var output = shell.redirectErrorStream(true).start().inputReader()) {
      return output.readAllAsString();
    }
  }
}
