package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// The hook's check against a simulated node and systemd, in virtual time.
class StartCheckTest {
  private static final String UUID = "0a0b0c0d-0000-4000-8000-000000000001";
  private static final String MAC = "52:54:00:00:00:01";
  private static final String SOCKET = "/run/braid/web.sock";
  private static final long SECOND = 1_000_000_000;
  private static final String FIRST_START =
      """
      ActiveState=activating
      SubState=start
      NRestarts=0
      TimeoutStartUSec=1min 30s
      InactiveExitTimestampMonotonic=0
      """;

  @TempDir Path folder;

  private String xml =
      """
      <domain type='kvm'>
        <name>web</name>
        <uuid>%1$s</uuid>
        <metadata>
          <braid:attach xmlns:braid="urn:braid:attach:1">
            <braid:set path="devices/interface" name="type" before="bridge" after="vhostuser"/>
            <braid:guest name="web" owner="%1$s" options="">
              <braid:settings bond="all" mac="%2$s" mtu="1500" socket="%3$s" view="on"/>
            </braid:guest>
          </braid:attach>
        </metadata>
        <devices>
          <interface type='vhostuser'>
            <mac address='%2$s'/>
            <source type='unix' path='%3$s' mode='client'/>
          </interface>
        </devices>
      </domain>
      """
          .formatted(UUID, MAC, SOCKET);

  private final Map<String, String> served =
      new HashMap<>(
          Map.of(
              "name", "web",
              "origin", "added",
              "bond", "all",
              "mac", MAC,
              "anti-spoof", "on",
              "vlan", "",
              "mtu", "1500",
              "vlan-by", "add",
              "mac-by", "add"));

  private long now;
  private long answersFrom;
  private String service = "";
  private boolean frozen;
  private boolean successor;
  private boolean connected;
  private boolean socketExists = true;

  private Path registration() {
    return folder.resolve(UUID);
  }

  private Optional<JsonNode> answer(String operation, JsonNode arguments, Duration patience) {
    if (frozen) {
      now += patience.toNanos();
      return Optional.empty();
    }
    if (now < answersFrom) {
      throw new RefusedException(FAILED, "no node listens");
    }
    if (operation.equals("guest.lookup")) {
      return Optional.of(Json.of(served));
    }
    boolean listed =
        connected || "added".equals(served.get("origin")) || Files.exists(registration());
    var guest =
        new NodeView.Guest(
            "web", SOCKET, connected, MAC, 1500, "all", "", 1, "server", "", false, "", false, "",
            false, connected, "");
    return Optional.of(Json.of(listed ? List.of(guest) : List.of()));
  }

  private void check() {
    Polling polling = new Polling(() -> now, () -> now += SECOND);
    NodeAccess node =
        new NodeAccess(
            this::answer,
            () -> ServiceState.parse(service),
            () -> successor,
            polling,
            folder.resolve(".silent"));
    new StartCheck(
            XmlElement.parse(xml),
            node,
            new DomainRegistration(registration()),
            polling,
            _ -> socketExists)
        .run();
  }

  private void refused(String... words) {
    assertThatThrownBy(this::check)
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(words);
    assertThat(registration()).doesNotExist();
  }

  private void recordHas(String settings, String options) {
    xml = xml.replace("view=", settings + " view=").replace("options=\"", "options=\"" + options);
  }

  private void nodeHas(String settings) {
    for (String word : settings.split(" ", -1)) {
      served.put(word.split("=", -1)[0], word.split("=", -1)[1]);
    }
  }

  @ParameterizedTest
  @CsvSource({"added", "automatic"})
  void aPlainDomainStartsAtOnceAndIsRegistered(String origin) {
    served.put("origin", origin);
    check();
    assertThat(registration()).hasContent("client " + MAC + " 1 " + SOCKET);
    assertThat(now).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', 0, does not run",
    "inactive, dead, 0, does not run",
    "failed, failed, 0, has failed to start",
    "activating, auto-restart, 0, keeps restarting",
    "activating, start, 3, keeps restarting"
  })
  void aMissingNodeGetsNoWait(String state, String subState, int restarts, String cause) {
    answersFrom = Long.MAX_VALUE;
    service =
        FIRST_START
            + "ActiveState=%s\nSubState=%s\nNRestarts=%d".formatted(state, subState, restarts);
    refused(cause, "systemctl start braid", "braid detach web");
    assertThat(now).isZero();
  }

  @Test
  void theFirstStartOfTheServiceIsAwaited() {
    service = FIRST_START;
    answersFrom = 80 * SECOND;
    check();
    assertThat(now).isEqualTo(answersFrom);
  }

  @Test
  void allDomainsTogetherWaitForOneLimitOfTheService() {
    service = FIRST_START;
    answersFrom = Long.MAX_VALUE;
    now = 30 * SECOND;
    for (int domain = 0; domain < 3; domain++) {
      refused("has not finished starting");
      assertThat(now).isEqualTo(90 * SECOND);
    }
  }

  @Test
  void aFrozenNodeCostsItsPatienceOnce() {
    frozen = true;
    refused("does not answer", "systemctl restart braid");
    refused("does not answer");
    assertThat(now).isEqualTo(NodeAccess.PATIENCE.plus(NodeAccess.RETRY_PATIENCE).toNanos());
    frozen = false;
    check();
  }

  @Test
  void theGapOfATakeoverIsBridged() {
    successor = true;
    answersFrom = 2 * SECOND;
    check();
    assertThat(registration()).exists();
  }

  @Test
  void aSuccessorThatNeverAnswersIsAwaitedOnce() {
    successor = true;
    answersFrom = Long.MAX_VALUE;
    refused("does not run");
    refused("does not run");
    assertThat(now).isEqualTo(NodeAccess.TAKEOVER.toNanos());
  }

  @Test
  void onlyANewlyAttachedMachineWithOneInterfaceKeepsItsCarrier() {
    Path mark = folder.resolve(".carrier-web.sock");
    check();
    assertThat(mark).doesNotExist();
    xml = xml.replace("options=", "carrier='keep' options=");
    check();
    assertThat(mark).exists();
    xml = xml.replace("</devices>", "<interface type='bridge'/></devices>");
    check();
    assertThat(mark).doesNotExist();
  }

  @Test
  void aCloneIsRefused() {
    xml = xml.replace("0001</uuid>", "0002</uuid>");
    refused("is a clone", "braid detach web");
  }

  @ParameterizedTest
  @CsvSource({"added", "automatic"})
  void anotherMachineKeepsItsSocket(String origin) {
    served.put("origin", origin);
    connected = true;
    refused("another machine is connected");
  }

  @Test
  void aDeletedSocketIsRefused() {
    socketExists = false;
    refused("does not listen");
  }

  @ParameterizedTest
  @CsvSource({
    "vlan='20', '', origin=automatic, in no VLAN instead of VLAN 20",
    "vlan='20', '', origin=automatic vlan=30, braid guests add web bond=all mac="
        + MAC
        + " mtu=1500 view=on vlan=20",
    "vlan='20', '', vlan=30, braid guests set web vlan=20",
    "vlan='20', '', vlan=, is in no VLAN",
    "vlan='20', '', vlan=30 vlan-by=, is in VLAN 30",
    "vlan='20', '', origin=file vlan-by=, node's configuration",
    "'', '', origin=automatic vlan=30, in VLAN 30 instead of no VLAN",
    "'', bond=all, origin=automatic bond=other, would lose 'bond=all'",
    "receive-offloads='off', receive-offloads=off, origin=automatic, would lose 'receive-offloads=off'",
    "per-nic='on', ssi per-nic=on, origin=automatic, would lose 'per-nic=on'",
    "trunk='off', '', origin=automatic, would lose 'trunk=off'",
    "newer='1', '', origin=automatic, would lose 'newer=1'",
    "'', '', mac=52:54:00:00:00:02, would drop the frames"
  })
  void aGuestThatDoesNotFitIsRefused(String settings, String options, String node, String words) {
    recordHas(settings, options);
    nodeHas(node);
    refused(words);
  }

  @ParameterizedTest
  @CsvSource({
    "vlan='20', '', vlan=20",
    "vlan='20', '', origin=automatic vlan=20",
    "vlan='20', '', vlan=30 vlan-by=set",
    "vlan='20', '', vlan= vlan-by=set",
    "'', '', mac=52:54:00:00:00:02 mac-by=set",
    "'', ssi, origin=automatic bond=other",
    "anti-spoof='off', anti-spoof=off, anti-spoof=on"
  })
  void aGuestThatFitsOrWasChangedOnPurposeIsAccepted(String settings, String options, String node) {
    recordHas(settings, options);
    nodeHas(node);
    check();
    assertThat(registration()).exists();
  }

  @Test
  void anAutomaticGuestIsToldThatTheDomainHasNoAntiSpoofing() {
    recordHas("anti-spoof='off'", "");
    nodeHas("origin=automatic anti-spoof=on");
    check();
    assertThat(registration()).content().contains("\nunguarded /run/braid/web.sock\n");
  }

  @Test
  void aNodeWithoutAutomaticGuestsNeedsTheGuest() {
    served.clear();
    refused("has no guest", "braid guests add web");
  }

  @Test
  void tooFewQueuesAreRefusedBecauseQemuWouldHang() {
    xml = xml.replace("</interface>", "<driver queues='4'/></interface>");
    nodeHas("queues=2");
    refused("braid guests set web queues=4");
  }

  @Test
  void anEditedSocketDoesNotEvadeTheVlan() {
    recordHas("vlan='20'", "");
    xml = xml.replace("path='" + SOCKET, "path='/run/braid/other.sock");
    nodeHas("origin=automatic");
    refused("instead of VLAN 20", "virsh edit");
  }

  @Test
  void noAutomaticGuestCanReplaceOneWithAVlan() {
    recordHas("vlan='20'", "");
    nodeHas("vlan=20");
    check();
    assertThat(registration()).isEmptyFile();
  }

  @Test
  void aDomainWhoseInterfaceIsBackOnItsBridgeNeedsNoNode() {
    answersFrom = Long.MAX_VALUE;
    xml = xml.replace("type='vhostuser'", "type='bridge'");
    check();
    assertThat(registration()).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "attach:1, attach:2, Upgrade Braid",
    "braid:guest, braid:other, it has 0 guests",
    "braid:attach, attach, the format",
    "name=\"web\", name=\"$(id)\", '$(id)'' is not valid as ''name'",
    "owner=\"0, owner=\"&#155;, '''?a0b0c0d'",
    "mtu=\"1500\", vlan=\"twenty\", is not valid as 'vlan'",
    "socket=\"/, socket=\"&apos;/, is not valid as 'socket'",
    "mac=\"5, mac=\"&#10;, is not valid as 'mac'"
  })
  void aDamagedOrNewerRecordIsNamed(String valid, String edited, String words) {
    xml = xml.replace(valid, edited).replace("<attach ", "<attach xmlns='urn:braid:attach:x' ");
    refused(words, "virsh edit");
  }

  @Test
  void textsOfTheRecordStayTextInTheSuggestedCommand() {
    xml = xml.replace("<name>web", "<name>a $(b)");
    recordHas("allow='$(id);x'", "");
    nodeHas("origin=automatic");
    refused("allow=\\$\\(id\\)\\;x", "braid detach a\\ \\$\\(b\\)");
  }

  @ParameterizedTest
  @CsvSource({
    "braid:set, braid:moved, unknown entry 'braid:moved'",
    "name=\"type\", name=\"\", is not valid as 'name'",
    "name=\"type\", name=\"type\" for=\"GPU\", unknown facility",
    "path=\"devices/interface\", path=\"[\", cannot be read",
    "braid:set, braid:removed, cannot be read",
    "braid:set, braid:ports, is not valid as 'first'"
  })
  void aDamagedEditStopsDetachButNotAStart(String valid, String edited, String words) {
    xml = xml.replace(valid, edited);
    check();
    XmlElement domain = XmlElement.parse(xml);
    String before = domain.toString();
    assertThatThrownBy(() -> new UndoLog(domain).undo())
        .hasMessageContainingAll(words, "virsh edit");
    assertThat(domain).hasToString(before);
  }
}
