package braid.control;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// Which Braid this is. The build writes it.
public final class Version {
  private static final String FILE = "version.properties";
  private static final Properties BUILT = read();

  private Version() {}

  /// Such as `0.1.0`.
  public static String number() {
    return BUILT.getProperty("version").replace("-SNAPSHOT", "");
  }

  /// Such as `0.1.0, commit 1a2b3c4 of 2026-12-24`; the number alone when the build did not know.
  public static String text() {
    String commit = BUILT.getProperty("commit");
    return number() + (commit.isEmpty() ? "" : ", commit " + commit);
  }

  private static Properties read() {
    Properties built = new Properties();
    try (InputStream in = Version.class.getResourceAsStream(FILE)) {
      built.load(in);
      return built;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + FILE, e);
    }
  }
}
