package braid.kernel;

import braid.kernel.sys.Linux;

/// A system call failed. The control path decides what follows; the data path never throws it.
///
/// The message is for a person: what could not be done, what that means, the remedy, and at the
/// end, in brackets, call and error for a closer look.
public final class LinuxException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The error number, positive.
  private final int errno;

  /// A failed call.
  ///
  /// @param call  name of the system call, for ioctl with the request's name
  /// @param errno error number, positive
  /// @param tried what we wanted, with the names and numbers that an operator needs; goes on after
  ///     "cannot", as in `make TAP brd-a0`
  public LinuxException(String call, int errno, String tried) {
    this(errno, sentence(call, Linux.errorName(errno), tried));
  }

  private LinuxException(int errno, String message) {
    super(message);
    this.errno = errno;
  }

  /// A call that failed, or was not even made, for a reason that the caller knows better than the
  /// error number tells.
  ///
  /// @param said the whole message: what is wrong and the remedy
  public static LinuxException because(String call, int errno, String said) {
    return new LinuxException(errno, said + " [" + call + ": " + Linux.errorName(errno) + "]");
  }

  private static String sentence(String call, String name, String tried) {
    return "cannot " + tried + ": " + ErrnoText.of(call, name) + " [" + call + ": " + name + "]";
  }

  /// The error number, positive.
  public int errno() {
    return errno;
  }

  /// The error's symbolic name, for instance `ENOENT`.
  public String errorName() {
    return Linux.errorName(errno);
  }
}
