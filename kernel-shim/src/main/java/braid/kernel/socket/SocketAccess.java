package braid.kernel.socket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;

/// Who may connect to a Unix socket: every user who may write to its file (unix(7)).
///
/// @param owner     of the file; null: our user
/// @param group     of the file; null: our group, or the directory's when that has the setgid bit
/// @param ifAllowed leave the group as it is when we may not give the file to `group`, instead of
///                  failing
/// @param mode      permission bits, 0 to 0777
public record SocketAccess(
    @Nullable UserPrincipal owner, @Nullable GroupPrincipal group, boolean ifAllowed, int mode) {
  /// Our own user and group.
  public static final SocketAccess OWN = new SocketAccess(null, null, false, 0660);

  /// Gives these rights to a socket that was bound and does not listen yet: before that no process
  /// can connect, whatever mode the umask left.
  void give(Path bound) throws IOException {
    PosixFileAttributeView file =
        Files.getFileAttributeView(bound, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (group != null) {
      try {
        file.setGroup(group);
      } catch (IOException e) {
        if (!ifAllowed) {
          throw e;
        }
      }
    }
    Files.setAttribute(bound, "unix:mode", mode);
    // Last: afterwards the file belongs to another user.
    if (owner != null) {
      file.setOwner(owner);
    }
  }
}
