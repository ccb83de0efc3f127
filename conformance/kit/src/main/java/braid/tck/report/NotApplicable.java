package braid.tck.report;

/// A case cannot be tried, for instance because the other side does not offer the feature.
public final class NotApplicable extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// With the reason.
  public NotApplicable(String reason) {
    super(reason);
  }
}
