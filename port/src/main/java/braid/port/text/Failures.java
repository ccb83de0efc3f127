package braid.port.text;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Explains errors of the operating system in plain words: what is wrong and, where it is not
/// obvious, what to do about it. System calls and the JDK's files and sockets get the same words,
/// so that an operator never sees only an error number or the name of an exception.
///
/// Pure; any thread.
public final class Failures {
  private static final Map<String, String> BY_ERRNO =
      Map.ofEntries(
          Map.entry("EPERM", "this user may not do that; run it as root"),
          Map.entry("EACCES", "this user may not do that; run it as root, or change the rights"),
          Map.entry("ENOENT", "there is no such file or directory"),
          Map.entry("ENOTDIR", "a part of the path is a file, not a directory"),
          Map.entry("EISDIR", "it is a directory, not a file"),
          Map.entry("EEXIST", "it exists already; remove it or choose another name"),
          Map.entry("ENOTEMPTY", "the directory is not empty"),
          Map.entry("EBUSY", "another process uses it; stop that one or choose another"),
          Map.entry("EROFS", "the file system is read-only; choose another place"),
          Map.entry("ENOSPC", "no space is left there; make room or choose another place"),
          Map.entry("EDQUOT", "this user's disk quota is used up; make room"),
          Map.entry("EFBIG", "the file would be larger than this user may make it"),
          Map.entry("ENAMETOOLONG", "the name is too long; choose a shorter one"),
          Map.entry("ELOOP", "its symbolic links form a loop; choose another"),
          Map.entry(
              "EMFILE",
              "this process has as many files open as it may; raise the limit"
                  + " ('ulimit -n', LimitNOFILE= of a systemd unit)"),
          Map.entry(
              "ENFILE",
              "this machine has as many files open as it may; raise the sysctl fs.file-max"),
          Map.entry(
              "ENOMEM",
              "there is not enough memory, or this process may lock no more of it; free some, or"
                  + " raise the limit ('ulimit -l', LimitMEMLOCK= of a systemd unit)"),
          Map.entry("ENODEV", "there is no such device; check its name"),
          Map.entry("ENXIO", "there is no such device; check its name"),
          Map.entry("EADDRINUSE", "it is in use; stop the program that uses it or choose another"),
          Map.entry(
              "EADDRNOTAVAIL",
              "this machine does not have that address; 'ip address' lists its own"),
          Map.entry("ECONNREFUSED", "nobody answers there; is the program running?"),
          Map.entry("ECONNRESET", "the other end cut the connection; see its log"),
          Map.entry("EPIPE", "the other end is gone"),
          Map.entry("ETIMEDOUT", "no answer came in time; try again"),
          Map.entry("EHOSTUNREACH", "no route leads there; check address and network"),
          Map.entry("ENETUNREACH", "no route leads there; check address and network"),
          Map.entry("ENOSYS", "this kernel does not support it; use a newer one"),
          Map.entry("EOPNOTSUPP", "this kernel or device does not support it"),
          Map.entry("EINVAL", "the kernel rejects these values"),
          Map.entry("EIO", "the device failed; see 'dmesg'"),
          Map.entry("EAGAIN", "the kernel lacks a resource for the moment; try again"));

  /// The C library's texts: some exceptions of the JDK have nothing else.
  private static final Map<String, String> BY_TEXT = new LinkedHashMap<>();

  static {
    BY_TEXT.put("address already in use", "EADDRINUSE");
    BY_TEXT.put("cannot assign requested address", "EADDRNOTAVAIL");
    BY_TEXT.put("no space left on device", "ENOSPC");
    BY_TEXT.put("disk quota exceeded", "EDQUOT");
    BY_TEXT.put("too many open files in system", "ENFILE");
    BY_TEXT.put("too many open files", "EMFILE");
    BY_TEXT.put("read-only file system", "EROFS");
    BY_TEXT.put("is a directory", "EISDIR");
    BY_TEXT.put("not a directory", "ENOTDIR");
    BY_TEXT.put("file name too long", "ENAMETOOLONG");
    BY_TEXT.put("too many levels of symbolic links", "ELOOP");
    BY_TEXT.put("permission denied", "EACCES");
    BY_TEXT.put("operation not permitted", "EPERM");
    BY_TEXT.put("no such file or directory", "ENOENT");
    BY_TEXT.put("no such device", "ENODEV");
    BY_TEXT.put("device or resource busy", "EBUSY");
    BY_TEXT.put("cannot allocate memory", "ENOMEM");
    BY_TEXT.put("connection refused", "ECONNREFUSED");
    BY_TEXT.put("connection reset", "ECONNRESET");
    BY_TEXT.put("broken pipe", "EPIPE");
    BY_TEXT.put("timed out", "ETIMEDOUT");
    BY_TEXT.put("no route to host", "EHOSTUNREACH");
    BY_TEXT.put("network is unreachable", "ENETUNREACH");
    BY_TEXT.put("file too large", "EFBIG");
    BY_TEXT.put("operation not supported", "EOPNOTSUPP");
    BY_TEXT.put("invalid argument", "EINVAL");
    BY_TEXT.put("input/output error", "EIO");
  }

  private Failures() {}

  /// What an error number means.
  ///
  /// @param errno its name, such as `ENOENT`
  /// @return half a sentence without a full stop; for an unusual number, only that the kernel
  ///     refused
  public static String meaning(String errno) {
    return BY_ERRNO.getOrDefault(errno, "the kernel refused it (" + errno + "); see 'dmesg'");
  }

  /// What a failure of files, sockets or name service means.
  ///
  /// @return half a sentence without a full stop
  public static String words(Throwable failure) {
    Throwable cause = failure.getCause();
    if (failure instanceof UncheckedIOException && cause != null) {
      return words(cause);
    }
    // not sealed: exceptions
    return switch (failure) {
      case NoSuchFileException _ -> meaning("ENOENT");
      case AccessDeniedException _ -> meaning("EACCES");
      case NotDirectoryException _ -> meaning("ENOTDIR");
      case DirectoryNotEmptyException _ -> meaning("ENOTEMPTY");
      case FileAlreadyExistsException _ -> meaning("EEXIST");
      case FileSystemLoopException _ -> meaning("ELOOP");
      case FileSystemException refused -> said(String.valueOf(refused.getReason()));
      case CharacterCodingException _ -> "it is not UTF-8 text; save it as UTF-8";
      case UnknownHostException _ -> noSuchHost();
      case UnresolvedAddressException _ -> noSuchHost();
      case ClosedChannelException _ -> "the connection was closed";
      case EOFException _ -> "it ended too early";
      default -> said(String.valueOf(failure.getMessage()));
    };
  }

  private static String noSuchHost() {
    return "no host has that name; write its address, or fix /etc/hosts or the name service";
  }

  private static String said(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    for (Map.Entry<String, String> known : BY_TEXT.entrySet()) {
      if (lower.contains(known.getKey())) {
        return meaning(known.getValue());
      }
    }
    return text.isBlank() || text.equals("null")
        ? "the system refused it and gave no reason"
        : text;
  }
}
