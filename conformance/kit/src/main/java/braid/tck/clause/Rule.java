package braid.tck.clause;

/// A rule of a specification, in our own words.
///
/// @param id       its section's and its number there, for instance `2.7.5.1-3`
/// @param document `VIRTIO` or `vhost-user`
/// @param revision of that document
/// @param section  number or heading
/// @param title    what the section is about
/// @param kind     `must`, `must not`, `should`, `should not`, or `is` for how something works
/// @param device   it binds the device or back-end; otherwise the driver or front-end
/// @param text     goes on after the kind
/// @param unseen   why it cannot be seen from the other side, empty when it can
/// @param needs    the feature without which a test that passes has not seen it, such as `MTU` or
///                 `protocol feature MQ`; empty when its tests see to that themselves
public record Rule(
    String id,
    String document,
    String revision,
    String section,
    String title,
    String kind,
    boolean device,
    String text,
    String unseen,
    String needs) {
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
