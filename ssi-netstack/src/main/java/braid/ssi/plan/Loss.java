package braid.ssi.plan;

/// How many probes of one kind are lost on their way through a NIC.
public enum Loss {
  /// The NIC has no witness of this kind, or has not probed one for long enough.
  UNKNOWN,
  /// Some witness answers practically every probe.
  NONE,
  /// Every witness has lately missed probes.
  SOME,
  /// Every witness has missed at least 2 % of the probes, in several different seconds.
  LASTING;

  /// Whether probes have lately been lost.
  public boolean seen() {
    return this == SOME || this == LASTING;
  }
}
