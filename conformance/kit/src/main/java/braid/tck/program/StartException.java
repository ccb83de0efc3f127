package braid.tck.program;

/// A user's program cannot be started. The message has the cause and the remedy.
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Takes the message for the user.
  public StartException(String message) {
    super(message);
  }
}
