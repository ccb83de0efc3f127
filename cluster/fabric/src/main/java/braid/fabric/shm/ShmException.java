package braid.fabric.shm;

import org.jspecify.annotations.Nullable;

/// Shared memory cannot be used. The message names the file and the remedy.
public final class ShmException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ShmException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
