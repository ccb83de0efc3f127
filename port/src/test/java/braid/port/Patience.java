package braid.port;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/// Gives every Awaitility wait the same deadline, long enough for a loaded machine. JUnit finds it
/// as a service in each module that depends on the tests of `port`. It also turns on
/// [NoLostWakeUps] there.
public final class Patience implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
    System.setProperty("junit.jupiter.extensions.autodetection.enabled", "true");
    System.setProperty("junit.jupiter.extensions.autodetection.include", "braid.*");
  }
}
