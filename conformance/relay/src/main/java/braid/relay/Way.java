package braid.relay;

import braid.virtio.vhostuser.VhostUserRequest;

/// Which way a message goes, and on which socket.
public enum Way {
  /// A front-end's request.
  REQUEST(">", VhostUserRequest.Side.FRONT_END, false),
  /// A back-end's answer to it.
  ANSWER("<", VhostUserRequest.Side.FRONT_END, true),
  /// A back-end's request, on the channel for these.
  BACK_END_REQUEST("<?", VhostUserRequest.Side.BACK_END, false),
  /// A front-end's answer to it.
  BACK_END_ANSWER(">!", VhostUserRequest.Side.BACK_END, true);

  private final String sign;
  private final VhostUserRequest.Side asker;
  private final boolean answers;

  Way(String sign, VhostUserRequest.Side asker, boolean answers) {
    this.sign = sign;
    this.asker = asker;
    this.answers = answers;
  }

  /// The sign for it in a trace.
  public String sign() {
    return sign;
  }

  /// The way with that sign.
  ///
  /// @throws IllegalArgumentException when there is none
  static Way of(String sign) {
    for (Way way : values()) {
      if (way.sign.equals(sign)) {
        return way;
      }
    }
    throw new IllegalArgumentException("'" + sign + "' is no direction");
  }

  /// Whose request it is, or answers.
  VhostUserRequest.Side asker() {
    return asker;
  }

  /// It is an answer.
  boolean answers() {
    return answers;
  }
}
