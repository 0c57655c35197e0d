package io.ottla.formats.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Closes a directory to other local accounts, like {@code chmod go-rwx}. That protects every file below it, whatever
 * the file's own mode. A setgid directory keeps its group's access, because that is how Kubernetes' {@code fsGroup}
 * shares a volume with a pod whose user id may change.
 */
public final class PrivateDirectory {
  private static final String MODE = "unix:mode";
  private static final int PERMISSIONS = 07777;
  private static final int SETGID = 02000;
  private static final int STICKY = 01000;
  private static final int GROUP = 070;
  private static final int OTHERS = 07;

  private PrivateDirectory() {
  }

  /** Restricts an existing directory. If other accounts may still have access, returns the reason. */
  public static Optional<String> restrict(Path directory) {
    try {
      int mode = mode(directory);
      int wanted = mode & ~((mode & SETGID) == 0 ? GROUP | OTHERS : OTHERS);
      if (mode != wanted && (mode & STICKY) != 0) {
        return Optional.of("it has the sticky bit, so other programs probably share it");
      }
      if (mode != wanted) {
        Files.setAttribute(directory, MODE, wanted); // Files.setPosixFilePermissions would clear the setgid bit.
      }
      int actual = mode(directory);
      return (actual & ~wanted) == 0 ? Optional.empty()
          : Optional.of("its file system keeps the mode " + Integer.toOctalString(actual));
    } catch (IOException | UnsupportedOperationException e) {
      return Optional.of("its mode cannot be changed: " + e.getMessage());
    }
  }

  private static int mode(Path directory) throws IOException {
    return (Integer) Files.getAttribute(directory, MODE) & PERMISSIONS;
  }
}
