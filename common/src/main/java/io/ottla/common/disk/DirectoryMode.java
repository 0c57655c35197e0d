package io.ottla.common.disk;

import io.ottla.formats.security.PrivateDirectory;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's data from other local accounts. A node starts even if that fails, for example on a foreign volume. */
public final class DirectoryMode {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryMode.class);

  private DirectoryMode() {
  }

  public static void restrictOrWarn(Path directory) {
    PrivateDirectory.restrict(directory).ifPresent(reason -> LOG.warn("event=data_directory_exposed directory={} "
        + "reason=\"{}\" remedy=\"other local accounts may be able to read the data; run chmod o-rwx as the "
        + "directory's owner, or configure a subdirectory\"", directory, reason));
  }
}
