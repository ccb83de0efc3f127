package braid.ssi.guard;

/// Why a guest may not have an address.
public enum AddressConflict {
  HOST("this host"),
  GATEWAY("this host's gateway"),
  GUEST("another guest of this node"),
  LAN("a station that is active on the LAN");

  private final String owner;

  AddressConflict(String owner) {
    this.owner = owner;
  }

  /// Who has the address, for messages.
  public String owner() {
    return owner;
  }
}
