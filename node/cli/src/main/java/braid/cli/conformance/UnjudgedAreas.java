package braid.cli.conformance;

import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Names the areas of which a run has judged nothing, so that a short log does not overstate a
/// pass.
final class UnjudgedAreas {
  /// @param remedy what would add the area, for a reason that names no option itself; may be empty
  private record Area(String name, String remedy, Predicate<Case> has) {}

  private static final List<Area> OF_DEVICES =
      List.of(
          new Area(
              "received frames",
              "",
              test ->
                  test.name()
                          .matches(
                              "a buffer is used.*, receive queue|.*(arrive unchanged|receive buffer|gateway).*")
                      || isIn(test, "5.1.6.4")),
          new Area("the content of sent frames", "", test -> isIn(test, "5.1.6.2-1")),
          new Area("offloads for sent frames", "", test -> isIn(test, "5.1.6.2-2", "5.1.6.2-3")),
          new Area(
              "offloads for received frames",
              "",
              test -> isIn(test, "5.1.6.4.1-12", "5.1.6.4.1-15")),
          new Area("packed rings", "", test -> test.name().contains(", packed ring")),
          new Area("indirect tables", "", test -> isIn(test, "2.7.5.3", "2.8.7")),
          new Area("a second queue pair", "", test -> test.name().contains(", second ")),
          new Area("the control queue", "", test -> test.name().endsWith(", control queue")),
          new Area("the dirty log", "", test -> isIn(test, "Migration")),
          new Area("an IOMMU", "", test -> isIn(test, "IOMMU")),
          new Area("hostile cases", "", Case::hostile),
          new Area("hostile cases of receiving", "", Case::needsEcho));

  private static final List<Area> OF_DRIVERS =
      List.of(
          new Area("initialization", "", test -> isIn(test, "3.1.1-6")),
          new Area("split rings", "omit --packed", test -> isIn(test, "2.7.1-1")),
          new Area("packed rings", "", test -> isIn(test, "2.8")),
          new Area(
              "the wrap of the indices", "--only 'ring indices wrap'", test -> isIn(test, "2.6-8")),
          new Area(
              "offloads for received frames", "", test -> isIn(test, "5.1.6.4-3", "5.1.6.4-4")),
          new Area(
              "large sent frames",
              "let the guest send a TCP stream to 10.9.9.1",
              test -> isIn(test, "5.1.6.2.1-13")),
          new Area(
              "the control queue",
              "--socket, with a front-end that passes it on",
              test -> isIn(test, "5.1.6.5")),
          new Area("hostile cases", "", Case::hostile));

  private UnjudgedAreas() {}

  private static boolean isIn(Case test, String... sections) {
    return !test.hostile()
        && test.clauses().stream()
            .anyMatch(clause -> Stream.of(sections).anyMatch(clause::startsWith));
  }

  /// Returns a line for each reason, with the areas that it has kept from being judged.
  static List<String> lines(Column column) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    for (Area area : column.device() ? OF_DEVICES : OF_DRIVERS) {
      List<Verdict> verdicts =
          column.findings().verdicts().stream()
              .filter(each -> area.has.test(each.shape()))
              .toList();
      if (!verdicts.isEmpty() && verdicts.stream().allMatch(Verdict::leftOut)) {
        // The first test of an area is its most basic one.
        String reason = verdicts.getFirst().detail().lines().findFirst().orElse("");
        boolean plain = area.remedy.isEmpty() || reason.contains("--") || column.findings().gone();
        byReason
            .computeIfAbsent(
                plain ? reason : reason + " (" + area.remedy + ")", _ -> new ArrayList<>())
            .add(area.name);
      }
    }
    return byReason.entrySet().stream()
        .map(each -> "not judged: " + String.join(", ", each.getValue()) + " – " + each.getKey())
        .toList();
  }
}
