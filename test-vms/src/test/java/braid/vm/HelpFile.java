package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The texts that `./dev VERB --help` prints without a build.
public final class HelpFile {
  private HelpFile() {}

  /// Compares a verb's file with the program's own help, and leaves that in `target` for copying.
  public static void assertHolds(String verb, String help) throws IOException {
    Path module = Checkout.ROOT.resolve("test-vms");
    Path fresh = Files.writeString(module.resolve("target/" + verb + ".txt"), help);
    Path file = module.resolve("src/main/resources/help/" + verb + ".txt");
    assertThat(file).as("to update it: cp %s %s", fresh, file).hasContent(help);
  }
}
