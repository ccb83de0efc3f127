package braid.kernel.process;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.CFunction;

/// A process that may be another user's. [ProcessHandle] reads /proc, where the packaged service
/// sees no such process. **Thread**: any.
///
/// @param id 0 or less when it is not known
public record OtherProcess(int id) {
  private static final CFunction GETSID = CFunction.of("getsid");

  /// The kernel says that there is no such process any more; false when it is not known.
  public boolean ended() {
    return id > 0 && GETSID.asInt(id, 0, 0) == -Sys.ESRCH();
  }
}
