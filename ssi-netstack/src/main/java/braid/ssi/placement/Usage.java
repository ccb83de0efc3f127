package braid.ssi.placement;

import braid.ssi.pool.PortLoad;

/// Why a member is used in one direction, or is not.
public enum Usage {
  /// It is the active member.
  ACTIVE("used first"),
  /// It is not among the fittest members.
  UNFIT("not used: it is down, drained or ranked last"),
  /// The active member is sufficient.
  NOT_NEEDED("not needed"),
  /// It carries traffic while the gain is measured.
  ON_TRIAL("on trial"),
  /// It carries traffic.
  BORROWED("carries busy traffic"),
  /// Other traffic takes too much of its port.
  BUSY("not used: other traffic needs its port"),
  /// No client or flow would gain there.
  NOT_FASTER("not used: no transfer would be faster there"),
  /// Its last trial has failed.
  NO_GAIN("not used: its last trial gained nothing"),
  /// No client has followed an alias on it.
  NOT_FOLLOWED("not used: no client has followed an alias there, which ARP inspection can cause"),
  /// See [PortLoad.Basis#THROUGH_OWN_PORT].
  THROUGH_OWN_PORT("not used: the path to it leaves through this host's own LAN port");

  private final String text;

  Usage(String text) {
    this.text = text;
  }

  /// Returns the words for operators.
  public String text() {
    return text;
  }
}
