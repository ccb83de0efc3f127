package braid.tck.clause;

/// A rule of a specification, in our own words.
///
/// @param id       its section's and its number there, for instance `2.7.5.1-3`
/// @param document `VIRTIO` or `vhost-user`
/// @param section  number or heading
/// @param title    what the section is about
/// @param kind     `must`, `must not`, `should`, `should not`, or `is` for how something works
/// @param device   it binds the device or back-end; otherwise the driver or front-end
/// @param text     goes on after the kind
/// @param unseen   why it cannot be seen from the other side, empty when it can
public record Rule(
    String id,
    String document,
    String section,
    String title,
    String kind,
    boolean device,
    String text,
    String unseen) {
  /// Some test can show it.
  public boolean seen() {
    return unseen.isEmpty();
  }

  /// The rule as a sentence.
  public String sentence() {
    String who = device ? "The device " : "The driver ";
    String comma = text.startsWith("with") ? ", " : " ";
    String whole = kind.equals("is") ? text : who + kind + comma + text;
    return Character.toUpperCase(whole.charAt(0)) + whole.substring(1) + ".";
  }

  @Override
  public String toString() {
    return document + " " + id + ": " + sentence();
  }
}
