package io.ottla.broker.boot;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.maintenance.ImageWriter;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.storage.ImageFiles;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.StoredCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link RecoveryFence} and the {@link ImageWriter}s, which {@code ottla quorum recover} relies on, to the
 * broker's log directories. Thread-safe.
 */
final class RecoverySupport {
  private static final Logger LOG = LoggerFactory.getLogger(RecoverySupport.class);

  private final RecoveryFence fence;
  private final BrokerSession session;
  private final MetadataCatalog catalog;
  private final MonotonicClock clock;
  private final Consumer<Throwable> fatal;
  private final List<ImageWriter> writers = new CopyOnWriteArrayList<>();

  RecoverySupport(RecoveryFence fence, BrokerSession session, MetadataCatalog catalog, MonotonicClock clock,
      Consumer<Throwable> fatal) {
    this.fence = fence;
    this.session = session;
    this.catalog = catalog;
    this.clock = clock;
    this.fatal = fatal;
  }

  /** Loads the highest stored recovery epoch. Must be called before the broker registers. */
  void load(String clusterId, List<LogDir> dirs) {
    DirectoryState.RecoveryEpochs latest = dirs.stream().map(dir -> dir.manifest().recoveryEpochs())
        .max(Comparator.comparingLong(DirectoryState.RecoveryEpochs::seen))
        .orElse(new DirectoryState.RecoveryEpochs(0, 0, null));
    fence.belongTo(clusterId, latest.seen(), latest.id());
  }

  /** Returns this broker's newest stored image, which the controller compares with its metadata, or null. */
  static @Nullable StoredCopy newestCopy(String clusterId, List<LogDir> dirs) {
    return dirs.stream().flatMap(dir -> files(dir, clusterId).describe(dir.manifest().recoveryEpochs().seen() > 0)
        .stream()).max(Comparator.comparing(StoredCopy::version)).orElse(null);
  }

  private static ImageFiles files(LogDir dir, String clusterId) {
    return new ImageFiles(Path.of(dir.name()).resolve(LogDirectories.LOGS), clusterId);
  }

  /** Stores the recovery epoch in which the broker has registered, and starts to write images. */
  void start(List<LogDir> dirs) throws IOException {
    long epoch = fence.pin(newer -> NodeThreads.start("ottla-superseded", () -> superseded(dirs, newer)));
    for (LogDir dir : dirs) {
      ImageFiles files = files(dir, session.clusterId());
      if (dir.manifest().recoveryEpochs().applied() < epoch) {
        files.keepBefore(epoch);
      }
      dir.manifest().storeRecoveryEpochs(epoch, 0, fence.id());
      writers.add(new ImageWriter(dir, image -> files.write(image, catalog.checksumOf(image)), this::currentImage,
          session::leaseValid, clock));
    }
    writers.forEach(ImageWriter::start);
  }

  /** A starting broker has an empty image. An image with its registration is newer than any that it has stored. */
  private Optional<MetadataImage> currentImage() {
    return Optional.of(catalog.image()).filter(image -> image.broker(session.brokerId())
        .filter(self -> self.brokerEpoch() == session.brokerEpoch()).isPresent());
  }

  /** Stops a broker that kept running during a recovery. With the stored epoch, it then rejects the old voters. */
  private void superseded(List<LogDir> dirs, long epoch) {
    LOG.error("event=recovery_epoch_superseded epoch={} remedy=\"restart this broker\"", epoch);
    close();
    for (LogDir dir : dirs) {
      if (dir.isOnline()) {
        CompletableFuture<Boolean> stored = dir.io().start(() -> {
          dir.manifest().storeRecoveryEpochs(epoch, 0);
          return true;
        });
        stored.orTimeout(DirectoryIo.LONG_STALL_MS, TimeUnit.MILLISECONDS).exceptionally(failure -> {
          LOG.warn("event=recovery_epoch_not_stored directory={} reason=\"{}\"", dir, failure.toString());
          return false;
        }).join();
      }
    }
    fatal.accept(ErrorCode.STALE_BROKER_EPOCH.exception("The controller quorum was recovered (recovery epoch " + epoch
        + ") while this broker followed the previous quorum. Restart the broker."));
  }

  /** Returns for how long the image in one of the log directories has lacked a change, or 0. */
  long imageOutdatedMs() {
    return writers.stream().mapToLong(ImageWriter::outdatedMs).max().orElse(0);
  }

  /** Writes the latest image, and stops the writers. */
  void close() {
    writers.forEach(ImageWriter::close);
  }
}
