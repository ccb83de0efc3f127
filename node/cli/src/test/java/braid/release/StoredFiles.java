package braid.release;

import braid.cli.frontend.EnabledGuests;
import braid.control.Json;
import braid.daemon.TestGuest;
import braid.daemon.host.HostMark;
import braid.directory.FileDirectory;
import braid.port.Clock;
import braid.relay.Faults;
import braid.relay.Relay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// One of each kind of file that Braid stores, written by the build on the class path. The keys
/// among them were made for this archive and protect nothing.
final class StoredFiles {
  static final long MAC = 0x0200_0000_0000L;

  static final List<HostMark> MARKS =
      Stream.of("MADE", "PORT", "HOST", "USED", "MTU")
          .map(
              did -> new HostMark(HostMark.Did.valueOf(did), 9, did.length() == 4, "k3x", 4, "a.b"))
          .toList();

  /// Makes a host with a bridge and two more interfaces, and starts the node of `node.yaml` on it.
  static final String BRIDGED_HOST =
      """
      ip link add vmbr0 up type bridge
      for n in 0 1 2; do ip link add eth$n up type veth peer name lan$n; ip link set lan$n up; done
      ip link set eth0 master vmbr0
      ip address add 10.0.0.1/24 dev vmbr0
      start_node node.yaml
      export BRAID_SOCKET=/run/node.sock
      """;

  private static final String ONE_GUEST =
      """
      node: alpha
      nics: {lan: {packet: eth1}, second: {packet: eth2}}
      bonds: {all: {members: ["*"]}}
      guests: {vm1: {socket: /run/vm1.sock, bond: all}}
      control: /run/node.sock
      state: state.json
      """;

  private static final String ARCHIVE = "stored.zip";

  private StoredFiles() {}

  /// Writes a release's archive; that release is on the class path.
  static void record(Release release, Path scratch) throws Exception {
    Path files = Files.createDirectories(scratch.resolve("stored"));
    cluster(files);
    savedChanges(files.resolve("saved"));
    EnabledGuests.record(files.resolve("guests"));
    transparentGuests(files.resolve("transparent"));
    savedAddresses(files.resolve("addresses"));
    expectedFailures(files.resolve("kit"));
    AttachedDomain.record(files.resolve("attached"), 2);
    AttachedDomain.record(files.resolve("attached-single"), 1);
    StoredLogs.record(files, scratch);
    try (FileDirectory directory =
        FileDirectory.open(files.resolve("directory"), "alpha", Clock.sinceEpoch())) {
      directory.claim(MAC).join();
      directory.release(MAC).join();
      directory.claim(MAC).join();
    }
    Files.write(files.resolve("marks.txt"), MARKS.stream().map(HostMark::text).toList());
    Path relayed = scratch.resolve("relay.sock");
    try (SingleNode node = new SingleNode(scratch);
        Relay _ =
            Relay.start(
                relayed,
                node.socket(),
                new Faults(),
                _ -> {},
                files.resolve("relay.txt"),
                Clock.SYSTEM)) {
      new TestGuest(relayed).close();
    }
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(release.file(ARCHIVE)));
        Stream<Path> all = Files.walk(files)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        zip.putNextEntry(new ZipEntry(files.relativize(file).toString()));
        Files.copy(file, zip);
      }
    }
  }

  /// Unpacks the archive, with keys that only their owner may read.
  static void unpack(Release release, Path into) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(release.file(ARCHIVE)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  /// The name, socket and MAC address of each guest's device in the output of `braid status`.
  static List<String> devices(Path status) throws IOException {
    return Json.parse(Files.readString(status))
        .required("guests")
        .valueStream()
        .map(guest ->
            Stream.of("name", "socket", "mac")
                .map(field -> guest.required(field).stringValue())
                .collect(Collectors.joining(" ")))
        .toList();
  }

  /// The files of `braid cluster init`, and the roster after a node was removed.
  private static void cluster(Path files) throws Exception {
    ScriptedHost.run(
        files,
        """
        ip link add eth0 up type veth peer name lan
        ip link set lan up
        ip address add 10.0.0.1/24 dev eth0
        ip route add default via 10.0.0.254
        mount -t tmpfs tmpfs /var/lib
        mkdir etc roster /var/lib/braid
        braid cluster init --node alpha --config "$PWD/etc/braid.yaml"
        cp -a etc /run/etc
        start_node /run/etc/braid.yaml
        braid cluster remove gamma
        cp /var/lib/braid/raft/alpha.roster roster
        """);
  }

  /// The saved changes of a host with two transparent guests, and the status with them.
  private static void transparentGuests(Path folder) throws Exception {
    Files.writeString(Files.createDirectories(folder).resolve("node.yaml"), ONE_GUEST);
    ScriptedHost.run(
        folder,
        BRIDGED_HOST
            + """
            braid guest-config vm1 --ssi --transparent
            braid guests add vm2
            braid guest-config vm2 --ssi --transparent --per-nic
            braid status -o json >status.json
            """);
  }

  /// The saved addresses of a guest of the configuration, of an added guest, and of one with a
  /// device for each NIC.
  private static void savedAddresses(Path folder) throws Exception {
    Files.writeString(Files.createDirectories(folder).resolve("node.yaml"), ONE_GUEST);
    ScriptedHost.run(
        folder,
        BRIDGED_HOST
            + """
            braid guests set vm1 mac=02:00:00:00:00:01 allow=02:00:00:00:00:11 anti-spoof=on
            braid guests add vm2 mac=02:00:00:00:00:02 allow=02:00:00:00:00:12
            braid guests add vm3
            braid guest-config vm3 --ssi --per-nic --mac 02:00:00:00:00:03
            braid status -o json >status.json
            """);
  }

  /// Files of expected failures that name every test: one that the kit wrote, and its two lists.
  private static void expectedFailures(Path folder) throws Exception {
    Files.writeString(Files.createDirectories(folder).resolve("node.yaml"), ONE_GUEST);
    ScriptedHost.run(
        folder,
        BRIDGED_HOST
            + """
            braid conformance driver --list >driver-list.txt
            braid conformance device --list >device-list.txt
            first=$(head -n 1 device-list.txt)
            braid conformance device --socket /run/vm1.sock --only "${first% (*}" \\
              --expected-failures device-list.txt --write-expected-failures device.txt
            """);
  }

  /// A configuration, the changes that commands saved on top of it, and the status with them.
  private static void savedChanges(Path folder) throws Exception {
    Files.writeString(
        Files.createDirectories(folder).resolve("node.yaml"),
        """
        node: alpha
        nics: {lan: {packet: eth1}}
        bonds: {all: {members: ["*"]}}
        guests: {vm1: {socket: /run/vm1.sock, bond: all, mac: "02:00:00:00:00:01"}}
        control: /run/node.sock
        state: state.json
        """);
    ScriptedHost.run(
        folder,
        BRIDGED_HOST
            + """
            braid nic add second=packet:eth2 --save
            braid bond set all primary=second hold=7s --save
            braid guests add vm2 mac=02:00:00:00:00:02 vlan=20 mtu=1400 queues=2 rate=100
            braid guests add containers tap=braid0 mac=02:00:00:00:00:03
            braid protect vmbr0 hold=5s
            braid status -o json >status.json
            """);
  }
}
