package braid.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mockStatic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.MockedStatic;

/// Images are often built in a chroot, where the JDK finds no mount point for a file.
class KeyInChrootTest {
  @Test
  void aKeyIsReadWithoutItsFileStore(@TempDir Path folder) {
    Identity made =
        Certificates.authority("test", Validity.days(Instant.now(), 1), new SecureRandom());
    PemFiles.write(folder, PemFiles.AUTHORITY, made, false);
    Path key = PemFiles.key(folder, PemFiles.AUTHORITY);
    try (MockedStatic<Files> _ =
        mockStatic(
            Files.class,
            call -> {
              if (call.getMethod().getName().equals("getFileStore")) {
                throw new IOException("Mount point not found");
              }
              return call.callRealMethod();
            })) {
      assertThat(PemFiles.readKey(key).getEncoded()).isEqualTo(made.key().getEncoded());
    }
  }
}
