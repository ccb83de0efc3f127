package braid.cli;

import java.util.List;
import java.util.Optional;

/// Documented commands that [DocumentedCommandsRunTest] does not run.
///
/// @param begin how the command begins
/// @param page  where it stands; empty for every page
/// @param test  the test that runs it, as a path in the checkout; empty when none can
/// @param why   the reason
record RunElsewhere(String begin, String page, String test, String why) {
  private static final String VMS = "test-vms/src/test/java/braid/vm/";

  static final List<RunElsewhere> ALL =
      List.of(
          new RunElsewhere(
              "",
              "docs/library.md",
              "node/cli/src/test/java/braid/library/LibraryExamplesTest.java",
              "needs the jars installed"),
          by("./dev package", "PackageTest", "./dev test --all builds it so, for that test"),
          by("./dev demo bridge", "demo/BridgeDemoTest", "takes minutes"),
          by("./dev demo wiring", "demo/WiringDemoTest", "takes minutes"),
          by("./dev demo", "demo/SsiDemoTest", "takes minutes"),
          new RunElsewhere("./dev test", "README.md", ".ci/run", "runs these tests"),
          new RunElsewhere("./dev build", "README.md", ".ci/run", "builds for these tests"),
          by("./dev vm ", "interactive/VmScriptTest", "boots a guest"),
          by("until ./dev vm ", "interactive/VmScriptTest", "needs a test cluster"),
          by("echo hello | ./dev vm ", "interactive/VmScriptTest", "needs a test cluster"),
          by("./dev conformance", "JudgementTest", "takes minutes"),
          by("target/app/bin/braid conformance ", "ForeignDriversTest", "needs a guest"),
          here("./dev ", "builds, and runs these tests"),
          here("mvn ", "as ./dev test does"),
          new RunElsewhere("", "docs/start.md", VMS + "PackageTest.java", "needs systemd"),
          new RunElsewhere(
              "",
              "docs/vfio.md",
              VMS + "debian/VfioServiceTest.java",
              "needs systemd and an IOMMU"),
          by("braid guest enable", "debian/GuestEnableTest", "needs a guest with systemd"),
          by("braid guest disable", "debian/GuestEnableTest", "needs a guest with systemd"),
          by("braid protect ", "demo/ProtectedBridgeTest", "needs other hosts"),
          by("braid unprotect ", "demo/ProtectedBridgeTest", "needs other hosts"),
          by("braid drill", "demo/ProtectedBridgeTest", "needs other hosts"),
          by("braid guests ", "SavedChangesTest", "needs a /var/lib of its own"),
          by("dpkg -i ", "PackageTest", "needs systemd"),
          by("systemctl enable ", "PackageTest", "needs systemd"),
          by("journalctl ", "PackageTest", "needs systemd"),
          by("target/app/bin/braid node ", "LibvirtTest", "has a libvirt domain as its guest"),
          by("braid attach ", "AttachTest", "needs libvirt"),
          by("braid detach ", "AttachTest", "needs libvirt"),
          by("qemu-system-x86_64 ", "MigrationTest", "needs a guest in QEMU"),
          by("(qemu) ", "MigrationTest", "needs a guest in QEMU"),
          by("braid relay ", "RelayedGuestTest", "needs a guest that boots"),
          by(
              "braid conformance ",
              "JudgementTest",
              "takes minutes; that test judges by the same rules"),
          new RunElsewhere(
              "braid bugreport",
              "",
              "node/cli/src/test/java/braid/cli/BugReportTest.java",
              "records for ten seconds"),
          by("braid cluster init", "DocsClusterTest", "needs other hosts"),
          by("braid cluster token", "DocsClusterTest", "needs other hosts"),
          procedure("braid cluster recover"),
          new RunElsewhere(
              "braid cluster ",
              "",
              "node/cli/src/test/java/braid/cli/ClusterChangesTest.java",
              "needs a directory with voters"),
          by("braid join ", "DocsClusterTest", "needs other hosts"),
          procedure("tar "),
          procedure("systemctl "),
          procedure("sed "),
          procedure("mv "),
          procedure("cat "),
          procedure("braid certs init "),
          procedure("braid certs issue "),
          procedure("braid reload"),
          here("qm ", "there is no Proxmox VE to install here"),
          here("ssh ", "there is no other host"),
          here("scp ", "there is no other host"),
          here("systemctl restart systemd-networkd", "a namespace has no systemd"));

  private static RunElsewhere by(String begin, String test, String why) {
    return new RunElsewhere(begin, "", VMS + test + ".java", why);
  }

  private static RunElsewhere procedure(String begin) {
    return new RunElsewhere(
        begin, "docs/cluster.md", VMS + "ClusterProceduresTest.java", "needs other hosts");
  }

  private static RunElsewhere here(String begin, String why) {
    return new RunElsewhere(begin, "", "", why);
  }

  boolean matches(DocumentedCommand command) {
    return command.text().startsWith(begin) && (page.isEmpty() || page.equals(command.page()));
  }

  /// The first entry that matches; empty for a command that [DocumentedCommandsRunTest] runs.
  static Optional<RunElsewhere> of(DocumentedCommand command) {
    return ALL.stream().filter(one -> one.matches(command)).findFirst();
  }
}
