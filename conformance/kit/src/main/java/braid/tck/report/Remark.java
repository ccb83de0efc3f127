package braid.tck.report;

/// What a report says about a test beside its verdict.
///
/// @param frontEnd  the test judges the vhost-user front-end, such as QEMU, and not the driver
/// @param tolerated why a failure of this test does not fail the run; empty if it does
/// @param repeat    the shell command that runs this test alone; empty if that is not known
public record Remark(boolean frontEnd, String tolerated, String repeat) {
  /// The remark on a test about which nothing more is known.
  public static final Remark NONE = new Remark(false, "", "");
}
