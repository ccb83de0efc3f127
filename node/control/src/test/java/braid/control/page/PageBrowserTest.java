package braid.control.page;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The page in a real browser. Pictures of it are left in target/page.
@Tag("real")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class PageBrowserTest {
  private static final String HOSTILE = "<img src=x onerror=alert(1)>";
  private static final Path PICTURES = Path.of("target", "page");

  @TempDir Path profile;

  private final PaintedNode node = new PaintedNode();
  private PageServer server;
  private Browser browser;

  @BeforeEach
  void open() throws Exception {
    Files.createDirectories(PICTURES);
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    node.ago.set(Duration.ofMinutes(23));
    node.events().publish(new NodeEvent.ActiveChanged("bond0", "a0", "a1", "carrier", 0, 7, 0));
    node.ago.set(Duration.ofMinutes(22));
    node.events().publish(new NodeEvent.ActiveChanged("bond0", "a1", "a0", "fail back", 0, 0, 0));
    node.ago.set(Duration.ZERO);
    server = PageServer.open(here, node, new Gate("localhost", "0a1b2c"), anHour());
    browser = new Browser(profile);
  }

  @AfterEach
  void close() throws IOException {
    if (browser != null) {
      browser.close();
    }
    server.close();
    node.close();
  }

  /// Rates that go up and down, the same in each run.
  private static History anHour() {
    Map<String, Double> usual =
        Map.of(
            "guest db",
            84.0,
            "guest mail",
            0.3,
            "guest web",
            410.0,
            "nic a0",
            285.0,
            "nic beta/b0",
            210.0);
    History history = new History(History.SERIES_MAX);
    Random random = new Random(1);
    for (int i = 0; i < History.SAMPLES; i++) {
      Map<String, OutIn> rates = new TreeMap<>();
      double hour = 1 + 0.3 * Math.sin(i / 110.0);
      usual.forEach((key, mbit) -> {
        long out = (long) (mbit * 1e6 * (hour + 0.1 * random.nextGaussian()));
        rates.put(key, new OutIn(out, out / 5));
      });
      history.add(rates);
    }
    return history;
  }

  private void noSidewaysScrolling() {
    assertThat(
            browser
                .value(
                    "document.documentElement.scrollWidth <= document.documentElement.clientWidth")
                .booleanValue())
        .as("the page fits its window")
        .isTrue();
  }

  private void picture(String name, int width, boolean dark) {
    browser.look(width, 900, dark);
    browser.await("document.querySelector('.plot path.out') !== null");
    // The picture follows the new width.
    browser.value(
        "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");
    noSidewaysScrolling();
    browser.picture(PICTURES.resolve(name + ".png"));
  }

  @Test
  void aFailoverAppearsByItselfAndNamesAreText() {
    browser.look(1280, 900, false);
    browser.open(server.url());
    browser.await("document.getElementById('headline').textContent.endsWith('their network')");
    browser.await("document.getElementById('guests').textContent.includes('Mbit/s')");
    browser.await("document.querySelectorAll('#events li').length === 2");
    picture("calm", 1280, false);
    browser.value("window.same = true");

    node.killA0();
    browser.await("document.getElementById('events').textContent.includes('bond0: a0 -> a1')");
    browser.await("document.getElementById('conditions').textContent.includes('no carrier')");
    browser.await("document.querySelector('#picture .way.dead') !== null");
    picture("dead", 1280, false);
    picture("dark", 1280, true);
    picture("narrow", 400, false);

    node.hostile = HOSTILE;
    browser.await("document.getElementById('guests').textContent.includes(" + quoted() + ")");
    browser.await("document.getElementById('picture').textContent.includes(" + quoted() + ")");
    noSidewaysScrolling();
    assertThat(browser.value("document.querySelectorAll('img').length").intValue()).isZero();
    assertThat(browser.value("window.same").booleanValue()).as("never loaded again").isTrue();
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void aPlotSpansTheTimeThatItHasDataFor() {
    browser.look(1300, 900, false);
    browser.open(server.url());
    String drawTwoMinutes =
        """
        import("./plot.js").then(({ plot, element }) => {
          const svg = document.body.appendChild(element("svg", { class: "plot" }));
          const flat = new Array(24).fill(1000);
          const says = plot(svg, { out: flat, in: flat }, [{ time: 0, says: "" }], 60e3);
          const share = (part) => svg.querySelector(part).getBBox().x / svg.clientWidth;
          const heights = new Set(svg.querySelector(".out").getAttribute("d").match(/ [0-9]+\\.[0-9]/g));
          return [says, share(".out").toFixed(1), share(".failover").toFixed(1), heights.size].join();
        })
        """;
    assertThat(browser.value(drawTwoMinutes).stringValue())
        .isEqualTo("peak 1.00 Mbit/s in 2 min,0.0,0.5,1");
  }

  @Test
  void aMembersUsualNameStaysOnOneLine() {
    browser.look(1300, 900, false);
    browser.open(server.url());
    browser.await("document.querySelector('.members tbody th') !== null");
    String lines =
        """
        (() => {
          const cell = document.querySelector(".members tbody th");
          cell.textContent = "gamma/lan";
          const text = document.createRange();
          text.selectNodeContents(cell);
          return text.getClientRects().length;
        })()
        """;
    assertThat(browser.value(lines).intValue()).isEqualTo(1);
  }

  private static String quoted() {
    return "'" + HOSTILE + "'";
  }

  @Test
  void aLargeClusterIsCutAndALostNodeIsSaid() {
    node.moreGuests = 200;
    node.moreNics = 500;
    browser.look(400, 900, false);
    browser.open(server.url());
    browser.await("document.querySelectorAll('#guests tbody tr').length === 12");
    noSidewaysScrolling();
    browser.value("document.querySelector('#guests .more button').click()");
    browser.await("document.querySelectorAll('#guests tbody tr').length === 100");
    assertThat(browser.value("document.querySelectorAll('#picture rect').length").intValue())
        .isLessThanOrEqualTo(30);
    assertThat(browser.complaints()).isEmpty();

    server.close();
    browser.await("document.getElementById('connection').textContent.startsWith('Not connected')");
    assertThat(browser.value("document.title").stringValue()).startsWith("✖ No news from the node");
    assertThat(browser.value("document.getElementById('headline').textContent").stringValue())
        .isEqualTo("No news from the node");
  }
}
