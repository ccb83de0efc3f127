package braid.daemon.vmm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.vmm.Vmm.Piece;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pastes what `guest-config` prints into a domain, with its comments, and validates that with
/// libvirt's XML parser and schema.
@Tag("real")
class LibvirtSchemaTest {
  private static final String SCHEMA = "/usr/share/libvirt/schemas/domain.rng";
  private static final List<Qemu> QEMUS =
      List.of(
          new Qemu(7, 2, true),
          new Qemu(7, 2, false),
          new Qemu(10, 0, true),
          new Qemu(10, 0, false),
          Qemu.unknown(true),
          Qemu.unknown(false));

  @TempDir private Path directory;

  @Test
  void everyVariantIsValid() throws Exception {
    Set<String> domains = new LinkedHashSet<>();
    for (Qemu qemu : QEMUS) {
      for (int options = 0; options < 16; options++) {
        GuestDevice first = device("", "02:00:00:00:00:01", options);
        GuestDevice second = device(":2", "02:00:00:00:00:02", options);
        GuestDevice added = device(":2", "b2:a1:d0:00:00:02", options);
        GuestDevice further = device(":3", "b2:a1:d0:00:00:03", options);
        domains.add(domain(Vmm.LIBVIRT.pieces(first, qemu, Vmm.MEMORY)));
        domains.add(domain(List.of(Vmm.LIBVIRT.hotPlugPiece(added, 1, qemu))));
        for (List<GuestDevice> devices :
            List.of(
                List.of(first),
                List.of(first, second),
                List.of(first, added),
                List.of(first, added, further))) {
          domains.add(domain(Vmm.LIBVIRT.frontEndPieces(devices, qemu, Vmm.MEMORY)));
        }
      }
    }
    assertValid(domains);
  }

  @Test
  void noNoteBreaksItsComment() throws Exception {
    Piece piece = new Piece(Vmm.DEVICES, List.of("--flag --- --> <x> -"), "");
    assertValid(Set.of(domain(List.of(piece))));
  }

  /// @param options has a bit for each setting that changes the XML
  private static GuestDevice device(String suffix, String mac, int options) {
    return new GuestDevice(
        "web--1.a" + suffix,
        "/run/braid/a --<'&\">" + suffix + ".sock",
        mac,
        (options & 1) == 0 ? 1500 : 9000,
        (options & 2) == 0 ? 1 : 4,
        (options & 4) != 0,
        (options & 8) != 0);
  }

  private static String domain(List<Piece> pieces) {
    assertThat(pieces)
        .extracting(Piece::place)
        .isSubsetOf("<domain>", "<os>", "<features>", "<devices>");
    String os = text(pieces, "<os>");
    return """
    <domain type='kvm'>
    <name>web</name><memory>1048576</memory>
    <os>%s</os>
    <features><acpi/>%s</features>
    <devices>%s</devices>
    %s</domain>
    """
        .formatted(
            os.isEmpty() ? "<type>hvm</type>" : os,
            text(pieces, "<features>"),
            text(pieces, "<devices>"),
            text(pieces, "<domain>"));
  }

  private static String text(List<Piece> pieces, String place) {
    return Vmm.LIBVIRT.text(pieces.stream().filter(it -> it.place().equals(place)).toList());
  }

  private void assertValid(Set<String> domains) throws Exception {
    List<String> command = new ArrayList<>(List.of("xmllint", "--noout", "--relaxng", SCHEMA));
    for (String domain : domains) {
      command.add(Files.writeString(directory.resolve(command.size() + ".xml"), domain).toString());
    }
    Process xmllint = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(xmllint.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(output.lines().filter(line -> !line.endsWith(" validates")).limit(10)).isEmpty();
    assertThat(xmllint.waitFor()).isZero();
  }
}
