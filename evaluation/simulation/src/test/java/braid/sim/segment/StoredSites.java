package braid.sim.segment;

import static org.assertj.core.api.Assertions.assertThat;

import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Gateway;
import braid.sim.segment.Site.Host;
import braid.sim.segment.Site.Pc;
import braid.sim.segment.Site.Place;
import braid.sim.segment.SiteFault.Kind;
import braid.ssi.bond.Reselect;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/// Reads sites in the form in which `sim --sites` prints them.
final class StoredSites {
  private StoredSites() {}

  /// The title and the text of each site in a resource. Empty lines separate the sites.
  static Stream<Arguments> read(String resource) throws IOException {
    try (InputStream in = StoredSites.class.getResourceAsStream(resource)) {
      return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n"))
          .map(paragraph -> paragraph.stripTrailing().split("\n", 2))
          .map(parts -> Arguments.of(parts[0], parts[1]));
    }
  }

  /// The site that prints exactly this text.
  static Site parse(String text) {
    String lan = find(text, "LAN: (.*)", "");
    List<String> parts = List.of(lan.split("; "));
    Site site =
        new Site(
            text.lines().filter(line -> line.startsWith("  host")).map(StoredSites::host).toList(),
            gateway(parts.getFirst()),
            parts.stream()
                .filter(part -> part.startsWith("a PC"))
                .map(pc -> new Pc(pc.contains("second switch"), pc.contains("ignores")))
                .toList(),
            parts.contains("isolated ports"),
            parts.contains("traffic"),
            Reselect.valueOf(find(lan, "reselect (\\w+)", "ALWAYS")),
            Integer.parseInt(find(lan, "takes (\\d+) ms", "2")),
            text.lines().filter(line -> line.startsWith("  at")).map(StoredSites::fault).toList(),
            Long.parseLong(find(lan, "seed (\\d+)", "0")));
    assertThat(site).hasToString(text);
    return site;
  }

  private static Host host(String line) {
    Address fixed = line.contains("no address") ? Address.NONE : Address.STATIC;
    return new Host(
        line.contains("bridge"),
        line.contains("own MAC"),
        line.contains("DHCP") ? Address.DHCP : fixed,
        line.contains("second switch"),
        line.contains("two NICs"),
        line.contains("firewall"));
  }

  private static Gateway gateway(String text) {
    Place present = text.contains("guest") ? Place.GUEST : Place.OUTSIDE;
    return new Gateway(text.startsWith("no") ? Place.ABSENT : present, text.contains("ignores"));
  }

  private static SiteFault fault(String line) {
    int at = Integer.parseInt(find(line, "at ([\\d.]+) s", "0").replace(".", ""));
    int amount = Integer.parseInt(find(line, ": .* (\\d+) (s|ms|%)", "0"));
    int host = find(line, "(?:of|host) ([a-z]) ", "a").charAt(0) - 'a';
    int other = Integer.parseInt(find(line, "(?:switch|PC) (\\d)", "1")) - 1;
    return Stream.of(Kind.values())
        .map(kind -> new SiteFault(kind, Math.max(host, other), amount, at))
        .filter(fault -> fault.toString().equals(line.strip()))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown fault:" + line));
  }

  private static String find(String text, String pattern, String otherwise) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    return matcher.find() ? matcher.group(1) : otherwise;
  }

  /// Runs a site under the oracle.
  static void check(String text) {
    SiteRun.check(parse(text));
  }
}
