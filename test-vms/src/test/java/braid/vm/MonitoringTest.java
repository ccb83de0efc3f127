package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The dashboard and the alerts in packaging/, with a real Prometheus that reads two real nodes:
/// what they ask for exists, and what the nodes offer is as Prometheus wants it.
@Tag("real")
@Tag("long")
class MonitoringTest {
  private static final Path PACKAGING = Path.of("..", "packaging").toAbsolutePath().normalize();
  private static final Path RULES = PACKAGING.resolve("prometheus");
  private static final Path DASHBOARD = PACKAGING.resolve("grafana/braid.json");
  private static final Path PROMETHEUS = GuestFiles.here().prometheus();
  private static final String PROMTOOL = PROMETHEUS.resolve("promtool").toString();
  private static final Pattern METRIC = Pattern.compile("\\bbraid_\\w+");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(braid_\\w+)");
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String SERVER = "127.0.0.1:9090";
  private static final int ALPHA = 9441;
  private static final int BETA = 9442;

  @Test
  void theAlertsAreValidAndComeWhenTheyShould() throws IOException {
    String rules = RULES.resolve("braid.rules.yml").toString();
    assertThat(Testbed.run(List.of(PROMTOOL, "check", "rules", rules))).contains("SUCCESS");
    String tests = RULES.resolve("braid.rules.test.yml").toString();
    assertThat(Testbed.run(List.of(PROMTOOL, "test", "rules", tests))).contains("SUCCESS");
    String text = Files.readString(Path.of(rules));
    Set<String> alerts = words(text, "alert: (\\w+)");
    assertThat(words(Files.readString(Path.of(tests)), "alertname: (\\w+)\n +exp_alerts"))
        .as("alerts that are seen to come")
        .isEqualTo(alerts);
    for (String key : List.of("severity:", "summary:", "remedy:", "for:")) {
      assertThat(text.lines().filter(line -> line.strip().startsWith(key)))
          .as(key)
          .hasSameSizeAs(alerts);
    }
  }

  private static Set<String> words(String text, String pattern) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void everyQueryOfTheDashboardHasDataFromTwoNodes() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "monitoring"))) {
      Namespace host = twoNodes(testbed);
      Path settings = testbed.directory().resolve("prometheus.yml");
      Files.writeString(
          settings,
          """
          global: {scrape_interval: 1s, evaluation_interval: 1s}
          rule_files: [%s/braid.rules.yml]
          scrape_configs:
            - job_name: braid
              static_configs: [{targets: ["127.0.0.1:%d", "127.0.0.1:%d"]}]
          """
              .formatted(RULES, ALPHA, BETA));
      testbed.start(
          "prometheus",
          host,
          List.of(
              PROMETHEUS.resolve("prometheus").toString(),
              "--config.file=" + settings,
              "--storage.tsdb.path=" + testbed.directory().resolve("data"),
              "--web.listen-address=" + SERVER));

      String offered = offered(host, ALPHA) + offered(host, BETA);
      Set<String> names = words(offered, SAMPLE.pattern());
      String rules = Files.readString(RULES.resolve("braid.rules.yml"));
      assertThat(names)
          .as("metrics that the nodes offer")
          .containsAll(asked(rules))
          .containsAll(asked(Files.readString(DASHBOARD)));

      Map<String, String> queries = queries();
      assertThat(queries).hasSizeGreaterThan(15);
      Map<String, String> empty = new TreeMap<>(queries);
      await()
          .atMost(WAIT)
          .untilAsserted(() -> {
            empty.values().removeIf(query -> !ask(host, query).isBlank());
            assertThat(empty).as("queries without data").isEmpty();
          });
      assertThat(ask(host, "up{job=\"braid\"} == 1").lines()).hasSize(2);
      assertThat(ask(host, "ALERTS{alertname=\"BraidWarning\",alertstate=\"pending\"}"))
          .as("what the alerts make of the missing node")
          .contains("subject=\"bond gamma/*\"");
    }
  }

  /// Alpha and beta with a NIC each, and on alpha a bond of both. It also names a node that is not
  /// there, so there is a condition to show.
  private static Namespace twoNodes(Testbed testbed) throws IOException {
    Path directory = testbed.directory();
    String ca = directory.resolve("ca").toString();
    Testbed.run(BraidProgram.command("certs", "init", "--out", ca));
    Lan lan = Lan.create(testbed, "lan");
    Namespace host = testbed.namespace("host");
    for (String node : List.of("alpha", "beta")) {
      Testbed.run(
          BraidProgram.command(
              "certs", "issue", "--ca", ca, "--node", node, "--out", directory + "/" + node));
      lan.attach("to-" + node, host, "eth-" + node);
    }
    node(testbed, host, "alpha", ALPHA, "[nic, beta/nic, gamma/*]");
    node(testbed, host, "beta", BETA, "[nic]");
    return host;
  }

  private static void node(
      Testbed testbed, Namespace host, String name, int metrics, String members)
      throws IOException {
    Path file = testbed.directory().resolve(name + ".yaml");
    Files.writeString(
        file,
        """
        node: %1$s
        nics: {nic: {packet: eth-%1$s}}
        bonds: {bond: {members: %2$s}}
        guests: {vm1: {socket: %1$s.sock, bond: bond}}
        fabric: {listen: "127.0.0.1:%3$d", ca: %1$s/ca.pem, cert: %1$s/%1$s.pem, key: %1$s/%1$s.key}
        directory: {kind: file, path: directory}
        control: %1$s.control
        metrics: 127.0.0.1:%4$d
        """
            .formatted(name, members, metrics + 100, metrics));
    BraidProgram.node(
        testbed, name, host, BraidProgram.commandOn(name, "node", "--config", file.toString()));
  }

  /// What a node offers, which promtool has nothing to say about.
  private static String offered(Namespace host, int port) {
    String get = "busybox wget -q -O - http://127.0.0.1:" + port + "/metrics";
    // Two deprecated names are in bits, which promtool objects to.
    String current = get + " | grep -Ev '^(# [A-Z]+ )?braid_(port|bond)_speed_bits_per_second'";
    String check = host.run("sh", "-c", current + " | " + PROMTOOL + " check metrics");
    assertThat(check).as("promtool check metrics").isBlank();
    return host.run("sh", "-c", get);
  }

  private static Set<String> asked(String text) {
    return METRIC.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  private static String ask(Namespace host, String query) {
    return host.run(PROMTOOL, "query", "instant", "http://" + SERVER, query);
  }

  /// The dashboard's queries by panel, as Grafana sends them when everything is selected.
  private static Map<String, String> queries() throws IOException {
    Map<String, String> queries = new LinkedHashMap<>();
    JsonNode dashboard = JsonMapper.shared().readTree(Files.readString(DASHBOARD));
    for (JsonNode panel : dashboard.path("panels").valueStream().toList()) {
      for (JsonNode target : panel.path("targets").valueStream().toList()) {
        String query = target.path("expr").stringValue("");
        for (String variable : List.of("$instance", "$node", "$kind")) {
          query = query.replace(variable, ".*");
        }
        queries.put(
            panel.path("title").stringValue("") + " " + target.path("refId").stringValue(""),
            query.replace("$__rate_interval", "10s"));
      }
    }
    assertThat(queries.values()).noneMatch(query -> query.contains("$"));
    return queries;
  }
}
