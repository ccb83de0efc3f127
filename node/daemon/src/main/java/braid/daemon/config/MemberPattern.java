package braid.daemon.config;

/// Which NICs are members of a bond: one, or all that match.
///
/// | written | means |
/// |---|---|
/// | `a0` | NIC a0 of this node |
/// | `b/b0` | NIC b0 of node b |
/// | `b/*` | every NIC of node b in the directory |
/// | `*` | every NIC of every node in the directory, this one's among them |
///
/// @param node name of the node, empty for this one, [#ANY] for all
/// @param nic  name of the NIC, [#ANY] for all
public record MemberPattern(String node, String nic) {
  static final String ANY = "*";

  /// Reads one.
  ///
  /// @param field for the message
  static MemberPattern of(String text, Field field) {
    int slash = text.indexOf('/');
    String node = slash < 0 ? "" : text.substring(0, slash);
    String nic = text.substring(slash + 1);
    if (text.equals(ANY)) {
      return new MemberPattern(ANY, ANY);
    }
    try {
      if (slash >= 0 && !node.equals(ANY)) {
        field.name(node);
      }
      if (!nic.equals(ANY)) {
        field.name(nic);
      }
    } catch (ConfigException e) {
      throw field.wrong(
          "members",
          "member '" + text + "' of " + field.what() + " is not a NIC",
          "Write NIC for one of this node, NODE/NIC for another's, NODE/* or * for all");
    }
    return new MemberPattern(node, nic);
  }

  /// It can match NICs of other nodes.
  boolean remote() {
    return !node.isEmpty();
  }

  /// It matches any number of NICs.
  public boolean open() {
    return node.equals(ANY) || nic.equals(ANY);
  }

  /// It matches every NIC of every node.
  boolean all() {
    return node.equals(ANY) && nic.equals(ANY);
  }

  /// It matches a NIC of another node.
  public boolean fits(String otherNode, String otherNic) {
    return remote()
        && (node.equals(ANY) || node.equals(otherNode))
        && (nic.equals(ANY) || nic.equals(otherNic));
  }

  /// It matches a NIC of this node.
  ///
  /// @param here this node's name
  public boolean fitsOwn(String here, String ownNic) {
    boolean ours = node.isEmpty() || node.equals(ANY) || node.equals(here);
    return ours && (nic.equals(ANY) || nic.equals(ownNic));
  }

  /// It matches all NICs that `other` matches.
  boolean covers(MemberPattern other) {
    return (node.equals(other.node) || node.equals(ANY))
        && (nic.equals(other.nic) || nic.equals(ANY));
  }

  @Override
  public String toString() {
    return node.isEmpty() ? nic : all() ? ANY : node + "/" + nic;
  }
}
