package braid.directory;

/// Asks another node for all of its NICs: `{"format":3,"node":"b"}`.
///
/// @param node who asks
record NicQuestion(String node) implements NicNews {
  static final int FORMAT = 3;

  @Override
  public byte[] bytes() {
    return JsonFields.bytes(
        json -> json.writeNumberProperty("format", FORMAT).writeStringProperty("node", node));
  }
}
