package braid.ssi.pool;

import braid.ssi.pool.PortLoad.Basis;

/// The last load that another party has reported on request.
///
/// A party that has never answered counts as one without reports after two requests. One that has
/// answered before is given eight, because it may only be late.
///
/// **Thread**: one. Times are nanoseconds.
public final class LatestReport {
  private static final int REQUESTS_AT_FIRST = 2;
  private static final int REQUESTS_LATER = 8;

  private PortLoad report = PortLoad.of(Basis.PENDING, 0);
  private long reportedAt;
  private int patience = REQUESTS_AT_FIRST;

  /// Begins with a load that is [Basis#PENDING].
  public LatestReport() {}

  /// Notes that a request was sent.
  public void requested() {
    patience = Math.max(0, patience - 1);
  }

  /// Takes an answer.
  public void received(PortLoad load, long now) {
    report = load;
    reportedAt = now;
    patience = REQUESTS_LATER;
  }

  /// Returns the last answer, without its figures once they are out of date.
  public PortLoad load(long now) {
    if (patience == 0) {
      report = PortLoad.UNREPORTED;
    } else if (report.basis() == Basis.MEASURED && now - reportedAt > PortLoad.VALID_NANOS) {
      report = PortLoad.of(Basis.PENDING, report.speedMbps());
    }
    return report;
  }
}
