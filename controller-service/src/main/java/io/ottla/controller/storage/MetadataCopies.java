package io.ottla.controller.storage;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.controller.raft.EntryType;
import io.ottla.controller.raft.HardState;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.RaftIdentity;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.storage.RecoveryException.Kind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Finds and reads copies of the metadata, without changing any file. Failures throw {@link RecoveryException}. */
public final class MetadataCopies {
  private static final int READ_ENTRIES = 1_000;
  private static final int READ_BYTES = 4 << 20;
  /** A copy never votes again, so its stored term and vote may be missing or outdated. */
  private static final HardState ANY_TERM = new HardState(Long.MAX_VALUE, null);

  private MetadataCopies() {
  }

  /**
   * Returns the paths of the copies at a path, which is an image file, a controller's directory, or an entry of
   * {@code log.dirs}. The log directory of a node with both roles has two copies.
   */
  public static List<Path> find(Path path) {
    if (Files.isRegularFile(path) || isControllerDirectory(path)) {
      return List.of(path);
    }
    Path partitions = path.resolve("partitions");
    requireStopped(path);
    requireStopped(partitions);
    List<Path> found = Stream.concat(Stream.of(path.resolve("metadata")).filter(MetadataCopies::isControllerDirectory),
        Stream.of(path.resolve(ImageFile.NAME), partitions.resolve(ImageFile.NAME)).filter(Files::isRegularFile))
        .toList();
    if (found.isEmpty()) {
      throw new RecoveryException(Kind.NOT_FOUND, path + (Files.isDirectory(path)
          ? (Files.isReadable(path) ? " contains no copy of the metadata" : " is not readable for this user")
          : " does not exist") + "; specify a controller's metadata.log.dir, or an entry of a broker's log.dirs");
    }
    return found;
  }

  /** Returns the files that a broker has kept in an entry of {@code log.dirs} when it joined a recovery. */
  public static List<Path> findKept(Path path) {
    return Stream.of(path, path.resolve("partitions")).filter(one -> Files.isDirectory(one) && Files.isReadable(one))
        .flatMap(directory -> new NioDirectory(directory).names().stream()
            .filter(name -> name.startsWith(ImageFile.KEPT_PREFIX)).sorted().map(directory::resolve))
        .toList();
  }

  static boolean isControllerDirectory(Path path) {
    return Files.exists(path.resolve(MetaProperties.NAME)) || Files.exists(path.resolve(RecoveredFiles.MARKER));
  }

  /** Reads the copy at a path that {@link #find} has returned. */
  public static MetadataCopy read(Path path) {
    try {
      return Files.isDirectory(path) ? readDirectory(path) : readFile(path);
    } catch (StorageCorruptionException e) {
      throw new RecoveryException(Kind.UNREADABLE, e.problem() + "; use another copy");
    } catch (IOException | UncheckedIOException | MetadataReplayException e) {
      throw new RecoveryException(Kind.UNREADABLE, path + " cannot be read as a copy of the metadata: "
          + e.toString().lines().findFirst().orElse(""));
    }
  }

  /** Rejects a directory that a running controller or broker has locked. */
  static void requireStopped(Path directory) {
    Path lock = directory.resolve(ControllerDirectory.LOCK_NAME);
    if (!Files.isRegularFile(lock)) {
      return;
    }
    // A shared lock needs no write access, so the directory can be on a read-only file system.
    try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.READ)) {
      if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw inUse(directory);
      }
    } catch (OverlappingFileLockException e) {
      throw inUse(directory);
    } catch (IOException e) {
      throw new RecoveryException(Kind.UNREADABLE, "cannot check whether a node uses " + directory + ": " + e);
    }
  }

  static RecoveryException inUse(Path directory) {
    return new RecoveryException(Kind.CONFLICT,
        directory + " is in use by a running node; stop all controllers and brokers first");
  }

  private static MetadataCopy readFile(Path path) throws IOException {
    requireStopped(path.toAbsolutePath().resolveSibling(""));
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path))) {
      ImageFile file = ImageFile.read(in);
      return new MetadataCopy(path, file.clusterId(), null, file.image(), List.of(), null);
    }
  }

  private static MetadataCopy readDirectory(Path path) throws IOException {
    requireStopped(path);
    Path files = path;
    if (Files.exists(path.resolve(RecoveredFiles.MARKER))) {
      String source = Files.readString(path.resolve(RecoveredFiles.MARKER));
      if (source.isEmpty()) {
        throw new RecoveryException(Kind.UNREADABLE, path + " is the target of an interrupted recovery; repeat that "
            + "command with the same --from and --to");
      }
      files = path.resolve(source);
    }
    RaftIdentity identity = MetaProperties.identity(new ScratchDirectory(files));
    String clusterId = identity.clusterId();
    int nodeId = identity.self().nodeId();
    try {
      return replay(path, new ScratchDirectory(files), identity);
    } catch (StorageCorruptionException e) {
      Directory directory = new ScratchDirectory(files);
      try (FileSnapshotStore snapshots = new FileSnapshotStore(directory, clusterId,
          SnapshotScan.of(directory, clusterId).newest())) {
        if (snapshots.newest().isEmpty()) {
          throw e;
        }
        return new MetadataCopy(path, clusterId, nodeId, newestImage(snapshots),
            voters(snapshots, identity).voters(), e.problem());
      }
    }
  }

  private static MetadataCopy replay(Path path, Directory directory, RaftIdentity identity) throws IOException {
    String clusterId = identity.clusterId();
    try (JointRecovery.Recovered files = JointRecovery.open(directory, RecoveredFiles.UNUSED_SEGMENT_BYTES, clusterId,
        ANY_TERM)) {
      MetadataImage image = newestImage(files.snapshots());
      VoterSet voters = voters(files.snapshots(), identity);
      while (image.index() < files.log().lastIndex()) {
        for (LogEntry entry : files.log().read(image.index() + 1, READ_ENTRIES, READ_BYTES)) {
          image = MetadataDelta.apply(image, entry.index(), entry.term(),
              entry.type() == EntryType.DATA ? MetadataJson.decode(entry.payload()) : List.of());
          voters = entry.type() == EntryType.VOTER_SET ? VoterSet.decode(entry.payload()) : voters;
        }
      }
      return new MetadataCopy(path, clusterId, identity.self().nodeId(), image, voters.voters(), null);
    }
  }

  private static VoterSet voters(FileSnapshotStore snapshots, RaftIdentity identity) {
    return snapshots.newest().map(snapshot -> snapshot.voters()).orElse(identity.voters());
  }

  private static MetadataImage newestImage(FileSnapshotStore snapshots) throws IOException {
    if (snapshots.newest().isEmpty()) {
      return MetadataImage.EMPTY;
    }
    SnapshotId id = snapshots.newest().orElseThrow().id();
    try (InputStream in = snapshots.openState(id)) {
      return ImageSnapshot.read(in, id.lastIndex(), id.lastTerm());
    }
  }
}
