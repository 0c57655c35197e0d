package io.ottla.broker.storage;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.wire.broker.StoredCopy;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ImageFile} of one log directory. It is replaced atomically like a checkpoint, but it can be large and the
 * broker never loads it. It is therefore streamed, holds no lock that a checkpoint needs, and never uses the
 * {@link Reserve}. Only one thread may write.
 */
public final class ImageFiles {
  private static final int SETGID = 02000;
  private static final int BUFFER_BYTES = 64 * 1024;

  private final Path root;
  private final String clusterId;

  public ImageFiles(Path root, String clusterId) {
    this.root = root;
    this.clusterId = clusterId;
  }

  /**
   * Replaces the file. After a failure, the previous file remains. The directory's next checkpoint makes the new name
   * durable; a flush here could consume an I/O error that the checkpoint must see.
   *
   * @param checksum the checksum of the image's last entry, or null if it is unknown
   */
  public void write(MetadataImage image, @Nullable Integer checksum) throws IOException {
    Path temporary = root.resolve(ImageFile.NAME + ".tmp");
    Files.deleteIfExists(temporary);
    try {
      try (FileChannel channel =
          FileChannel.open(temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), privateMode())) {
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
        new ImageFile(clusterId, image, checksum).write(out);
        out.flush();
        channel.force(true);
      }
      Files.move(temporary, root.resolve(ImageFile.NAME), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * The image has credentials, so its mode protects it even if it is copied out of the directory. The group of a setgid
   * directory may read it, because that is how Kubernetes shares a volume with a pod whose user id may change.
   */
  private FileAttribute<?>[] privateMode() throws IOException {
    if (!root.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return new FileAttribute<?>[0];
    }
    boolean shared = ((Integer) Files.getAttribute(root, "unix:mode") & SETGID) != 0;
    return new FileAttribute<?>[] {
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(shared ? "rw-r-----" : "rw-------"))};
  }

  /**
   * Renames the file, so that the metadata of a recovery does not replace it. The operator may have recovered from an
   * older copy. Does nothing if a file has been kept for this recovery already.
   */
  public void keepBefore(long recoveryEpoch) throws IOException {
    Path file = root.resolve(ImageFile.NAME);
    Path kept = root.resolve(ImageFile.KEPT_PREFIX + recoveryEpoch);
    if (Files.exists(file) && !Files.exists(kept)) {
      Files.move(file, kept, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /**
   * Returns the file's version, or empty if the file is missing or unreadable.
   *
   * @param recovered whether the cluster has had a quorum recovery, in which case the whole file must be read
   */
  public Optional<StoredCopy> describe(boolean recovered) {
    Path file = root.resolve(ImageFile.NAME).toAbsolutePath();
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      ImageFile.Summary summary = recovered ? ImageFile.read(in).summary() : ImageFile.readUnrecoveredSummary(in);
      return Optional.of(new StoredCopy(file.toString(), summary.version(), summary.checksum()));
    } catch (IOException | MetadataReplayException e) {
      return Optional.empty();
    }
  }
}
