package braid.directory;

/// The directory cannot do what was asked. The message is one line for the operator.
public final class DirectoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// Why it failed.
  public enum Reason {
    /// Another process has this node's name.
    DUPLICATE_NODE,
    /// The address belongs to another node that is there.
    HELD,
    /// Too few members are there to decide about owners; this ends when they come back.
    NO_MAJORITY,
    /// A limit of the directory is reached.
    FULL,
    /// A file, an address or a certificate that the directory needs cannot be used.
    UNUSABLE,
    /// The directory was closed.
    CLOSED
  }

  /// Why it failed.
  private final Reason reason;

  /// An error with everything that the operator needs.
  ///
  /// @param reason  why
  /// @param message one line: what, and the remedy where there is one
  public DirectoryException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /// The same with the error of the system or of a library.
  ///
  /// @param reason  why
  /// @param message one line: what, and the remedy where there is one
  /// @param cause   that error
  public DirectoryException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /// Why it failed.
  public Reason reason() {
    return reason;
  }
}
