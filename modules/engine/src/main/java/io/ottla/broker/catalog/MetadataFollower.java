package io.ottla.broker.catalog;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.broker.catalog.MetadataSource.MetadataSnapshot;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.formats.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the committed metadata log by long-polling any controller on a dedicated platform thread. It starts at the
 * first entry, or loads a snapshot if the entries it needs have been deleted.
 *
 * <p>Each {@link EntryBatch} or snapshot is applied atomically: the replicas process the change first, and then the
 * image used for routing is published. The applied index never decreases, and a response whose log conflicts with the
 * last applied entry is rejected.
 */
public final class MetadataFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataFollower.class);
  private static final int MAX_BYTES = 4 * 1024 * 1024;
  /** The long-poll timeout. A poll is abandoned earlier if a heartbeat shows that its controller withholds entries. */
  private static final int MAX_WAIT_MS = 10_000;
  /**
   * The long-poll timeout while this broker is behind the known commit index. An up-to-date controller already has the
   * missing entries or is about to receive them.
   */
  private static final int MISSING_WAIT_MS = 50;
  /** The initial back-off. It applies from the second failure; the first retry is immediate. */
  private static final Backoff BACKOFF = new Backoff(20, 1_000);
  /**
   * The number of consecutive unreadable snapshots after which the broker fails. A single controller may have a corrupt
   * snapshot, but this many failures mean that this broker cannot read the format.
   */
  private static final int MAX_UNUSABLE_SNAPSHOTS = 10;

  private final MetadataSource source;
  private final MetadataCatalog catalog;
  private final ImagePublisher publisher;
  private final Supplier<String> clusterId;
  private final Consumer<Throwable> fatal;
  private final Thread thread = new Thread(this::run, "ottla-metadata");
  private final CountDownLatch stop = new CountDownLatch(1);
  private boolean problemLogged;
  private int unusableSnapshots;

  /**
   * @param usable whether the broker may act on an image; the images before the first usable one are not published
   * @param clusterId supplies this broker's cluster id, or an empty string while it is unknown
   * @param fatal called if an entry cannot be applied, because continuing would make this broker diverge from the other
   *     nodes
   */
  public MetadataFollower(MetadataSource source, MetadataCatalog catalog, MetadataListener listener,
      Predicate<MetadataImage> usable, Supplier<String> clusterId, Consumer<Throwable> fatal) {
    this.source = source;
    this.catalog = catalog;
    this.publisher = new ImagePublisher(catalog, listener, usable);
    this.clusterId = clusterId;
    this.fatal = fatal;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    long retryMs = 0;
    while (stop.getCount() > 0) {
      try {
        if (round()) {
          retryMs = 0;
        } else {
          pause(retryMs);
          retryMs = BACKOFF.nextMs(retryMs);
        }
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.error("event=metadata_follower_failed appliedIndex={}", catalog.replayed().index(), e);
        fatal.accept(e);
        return;
      }
    }
  }

  private void pause(long millis) throws InterruptedException {
    stop.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Fetches and applies a page of entries or a snapshot. Returns false if the response had nothing usable. */
  boolean round() throws InterruptedException {
    long applied = catalog.replayed().index();
    long committed = catalog.commitIndex();
    String problem;
    try {
      MetadataPage page = committed > applied
          ? source.fetch(applied + 1, MAX_BYTES, MISSING_WAIT_MS, () -> false)
          : source.fetch(applied + 1, MAX_BYTES, MAX_WAIT_MS,
              () -> catalog.commitIndex() > applied || stop.getCount() == 0);
      problem = problem(page, applied);
      if (problem == null && page.logStartIndex() > applied + 1) {
        LOG.info("event=snapshot_required appliedIndex={} logStartIndex={}", applied, page.logStartIndex());
        problem = loadSnapshot();
      } else if (problem == null) {
        apply(page.entries());
      }
      if (problem == null) {
        problemLogged = false;
        catalog.updateCommitIndex(page.commitIndex());
        boolean behind = page.commitIndex() < committed;
        if (behind || !page.hearsLeader()) {
          // The controller is partitioned, slow or has just started. Its entries were valid, but the next controller
          // may have more.
          source.next();
        }
        return !behind || !page.entries().isEmpty();
      }
    } catch (IOException e) {
      LOG.debug("event=metadata_fetch_failed reason=\"{}\"", e.getMessage());
      source.next();
      return false;
    }
    if (!problemLogged) {
      LOG.warn("event=metadata_answer_refused reason=\"{}\"", problem);
    }
    problemLogged = true;
    source.next();
    return false;
  }

  private @Nullable String problem(MetadataPage page, long applied) {
    String clusterMismatch = clusterMismatch(page.clusterId());
    if (clusterMismatch != null) {
      return clusterMismatch;
    }
    if (page.commitIndex() < applied) {
      return "commit index " + page.commitIndex() + " is behind this broker's applied index " + applied;
    }
    String conflict = conflict(page.previous());
    if (conflict != null) {
      return conflict;
    }
    long expected = applied + 1;
    for (MetadataPage.Entry entry : page.entries()) {
      if (entry.index() != expected || entry.index() > page.commitIndex()) {
        return "received entry " + entry.index() + ", expected " + expected + " with commit index "
            + page.commitIndex();
      }
      expected++;
    }
    return null;
  }

  private @Nullable String conflict(@Nullable EntryId theirs) {
    EntryId own = catalog.lastEntry();
    return theirs == null || !own.conflictsWith(theirs) ? null
        : "the controller has another metadata history: its " + theirs + " conflicts with this broker's " + own;
  }

  private @Nullable String clusterMismatch(String theirs) {
    String own = clusterId.get();
    return own.isEmpty() || own.equals(theirs) ? null
        : "the controller belongs to cluster " + theirs + ", but this broker to " + own;
  }

  private void apply(List<MetadataPage.Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    MetadataPage.Entry last = entries.getLast();
    catalog.replaying(catalog.lastEntry().sibling(last.index(), last.term(), last.records()));
    EntryBatch batch = new EntryBatch(catalog, publisher);
    for (MetadataPage.Entry entry : entries) {
      batch.add(entry.index(), entry.term(), MetadataJson.decode(entry.records()));
    }
    batch.apply();
  }

  /** Loads the current controller's latest snapshot. Returns null on success, or else why it is unusable. */
  private @Nullable String loadSnapshot() throws IOException, InterruptedException {
    MetadataImage before = catalog.replayed();
    MetadataDelta delta;
    try (MetadataSnapshot snapshot = source.snapshot()) {
      String clusterMismatch = clusterMismatch(snapshot.clusterId());
      if (clusterMismatch != null) {
        return clusterMismatch;
      }
      if (snapshot.index() <= before.index()) {
        return "snapshot index " + snapshot.index() + " is not ahead of this broker's applied index " + before.index();
      }
      MetadataImage after = ImageSnapshot.read(snapshot.state(), snapshot.index(), snapshot.term());
      String conflict = conflict(EntryId.of(after));
      if (conflict != null) {
        return conflict;
      }
      delta = MetadataDelta.between(before, after);
    } catch (MetadataReplayException e) {
      return unusable(e);
    }
    unusableSnapshots = 0;
    catalog.replaying(EntryId.of(delta.image()));
    publisher.onDelta(delta);
    LOG.info("event=snapshot_loaded from={} to={} term={} topics={} changedPartitions={} deletedTopics={}",
        before.index(), delta.image().index(), delta.image().term(), delta.image().topicCount(),
        delta.changedPartitions().size(), delta.deletedTopics().size());
    return null;
  }

  private String unusable(MetadataReplayException e) {
    unusableSnapshots++;
    if (unusableSnapshots >= MAX_UNUSABLE_SNAPSHOTS) {
      throw e;
    }
    return "a snapshot cannot be used: " + e.getMessage();
  }

  /** Stops fetching and wakes all threads that wait for entries. */
  @Override
  public void close() {
    stop.countDown();
    catalog.close();
    try {
      // The thread is never interrupted, because it may be creating or deleting logs.
      thread.join(5_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
