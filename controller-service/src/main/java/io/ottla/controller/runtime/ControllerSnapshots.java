package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.raft.RaftNotice;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.runtime.Controller.SnapshotPolicy;
import io.ottla.controller.runtime.Controller.WrittenSnapshot;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules metadata snapshots, and loads the snapshots received from the leader. The snapshot thread does the file
 * I/O. All methods must be called on the Raft thread.
 */
final class ControllerSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerSnapshots.class);
  private static final long REWRITE_MS = 10_000;

  private final ClusterControl control;
  private final MetadataPublisher publisher;
  private final SnapshotLoop files;
  private final SnapshotPolicy policy;
  private final RuntimeObserver observer;
  private final Consumer<Mailbox.Work> raftThread;
  private final Queue<CompletableFuture<WrittenSnapshot>> callers = new ArrayDeque<>();
  private int loading;
  private boolean writing;
  private long bytesSince;
  private long lastMs = Long.MIN_VALUE;
  private long lastIndex;

  /**
   * @param raftThread posts work to the Raft thread after a snapshot file has been written or read
   */
  ControllerSnapshots(ClusterControl control, MetadataPublisher publisher, SnapshotLoop files, SnapshotPolicy policy,
      RuntimeObserver observer, Consumer<Mailbox.Work> raftThread) {
    this.control = control;
    this.publisher = publisher;
    this.files = files;
    this.policy = policy;
    this.observer = observer;
    this.raftThread = raftThread;
    this.lastIndex = control.committed().index();
  }

  /**
   * Returns whether a received snapshot is being loaded. No entries can be applied meanwhile, because the log may start
   * after the last applied index.
   */
  boolean isLoading() {
    return loading > 0;
  }

  /** Counts an applied entry's size towards the threshold for the next snapshot. */
  void applied(int bytes) {
    bytesSince += bytes;
  }

  /** Writes a snapshot of the applied state. If a write is already in progress, the future gets its result. */
  void write(RaftAccess raft, CompletableFuture<WrittenSnapshot> future) {
    if (control.committed().index() == 0 || isLoading()) {
      future.completeExceptionally(
          new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "cannot write a snapshot: this controller has not "
              + "loaded the metadata yet; retry the request"));
      return;
    }
    callers.add(future);
    start(raft);
  }

  private void start(RaftAccess raft) {
    if (writing) {
      return;
    }
    writing = true;
    MetadataImage image = control.committed();
    long startMs = raft.nowMs();
    files.write(image, raft.votersAt(image.index()),
        written -> raftThread.accept(access -> written(access, written, startMs)));
  }

  private void written(RaftAccess raft, WrittenSnapshot written, long startMs) {
    writing = false;
    lastMs = startMs;
    lastIndex = written.snapshot().id().lastIndex();
    bytesSince = 0;
    observer.snapshotWritten(written.millis());
    raft.snapshotWritten(written.snapshot());
    publisher.dropBefore(Math.min(lastIndex, raft.report().firstIndex()));
    publisher.limitCoveredBy(lastIndex);
    callers.forEach(caller -> caller.complete(written));
    callers.clear();
  }

  void writeWhenDue(RaftAccess raft) {
    if (lastMs == Long.MIN_VALUE) {
      lastMs = raft.nowMs();
    }
    boolean hasNewEntries = control.committed().index() > lastIndex;
    if (!isLoading() && policy.isDue(bytesSince, raft.nowMs() - lastMs, hasNewEntries)) {
      start(raft);
    }
  }

  /**
   * Handles a follower's rejection of a snapshot by writing a new one from memory, because the local file may be
   * corrupt. Rewrites are rate-limited, because the fault may be on the follower.
   */
  void rejected(RaftAccess raft, RaftNotice.SnapshotRejected rejected) {
    LOG.error("event=snapshot_refused peer={} id={} the local file may be corrupt; a new snapshot is written if newer "
        + "entries have been applied",
        rejected.peer(), rejected.id());
    boolean pause = raft.nowMs() - lastMs < REWRITE_MS;
    if (!isLoading() && control.committed().index() > rejected.id().lastIndex() && !pause) {
      start(raft);
    }
  }

  /** Loads the state from a received snapshot that has replaced the log. */
  void load(Snapshot installed, Consumer<RaftAccess> loaded) {
    LOG.info("event=snapshot_installed id={} bytes={}", installed.id(), installed.sizeInBytes());
    loading++;
    files.load(image -> raftThread.accept(raft -> {
      loading--;
      if (image.index() > control.committed().index()) { // otherwise, an earlier load already read this snapshot
        control.load(image);
        publisher.reset(EntryId.of(image));
        lastIndex = image.index();
        lastMs = raft.nowMs();
        bytesSince = 0;
        loaded.accept(raft);
      }
    }));
  }

  /** Fails the futures of all waiting callers, because the node has stopped. */
  void abandon() {
    callers.forEach(caller -> caller.completeExceptionally(
        new OttlaException(ErrorCode.INDETERMINATE, "this controller has stopped; a snapshot may have been written")));
    callers.clear();
  }
}
