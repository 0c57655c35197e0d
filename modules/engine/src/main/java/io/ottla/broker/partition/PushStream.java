package io.ottla.broker.partition;

import io.ottla.broker.replica.FollowerFetch;
import io.ottla.broker.replica.FollowerReport;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The pushes of one partition to one follower. A stream starts at the position of an accepted fetch. When it ends, the
 * leader responds to that fetch without records, and the follower fetches from its own position again.
 *
 * <p>The partition signals its changes under its lock. The {@link Pusher}'s monitor guards the unconfirmed pushes, and
 * only the thread that fills a push accesses the position.
 */
final class PushStream {
  private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

  private final FollowerRequests partition;
  private final DelayedFetch fetch;
  private final Pusher pusher;
  private final FollowerFetch start;
  private final Queue<Unconfirmed> unconfirmed = new ArrayDeque<>(2);
  private volatile boolean open = true;
  private volatile boolean hasReaders;
  private volatile long highWatermark;
  private long offset;
  private int lastEpoch;
  private long sentHighWatermark;

  /** @param highWatermark the high watermark that the follower has after the push */
  private record Unconfirmed(long endOffset, long highWatermark, int bytes, Pusher.Dispatch dispatch) {}

  PushStream(FollowerRequests partition, DelayedFetch fetch, Pusher pusher, FollowerFetch start) {
    this.partition = partition;
    this.fetch = fetch;
    this.pusher = pusher;
    this.start = start;
    this.hasReaders = fetch.requested().hasReaders();
    this.offset = start.fetchOffset();
    this.lastEpoch = start.lastFetchedEpoch();
    this.sentHighWatermark = fetch.requested().knownHighWatermark();
  }

  FollowerFetch start() {
    return start;
  }

  boolean isOpen() {
    return open;
  }

  void onAppend(long newHighWatermark) {
    highWatermark = newHighWatermark;
    pusher.request(this);
  }

  /** A new high watermark is urgent only if consumers read from the follower. */
  void onCommit(long newHighWatermark) {
    highWatermark = newHighWatermark;
    if (hasReaders) {
      pusher.request(this);
    } else {
      pusher.requestSoon(this);
    }
  }

  /** Handles a report that the leader has accepted, which may belong to another stream. */
  void onReport(FollowerReport report, Report.Partition part) {
    if (report.brokerId() == start.brokerId() && report.brokerEpoch() == start.brokerEpoch()
        && report.fetchSeq() == start.requestSeq()) {
      hasReaders = part.hasReaders();
      pusher.confirm(this, part.durableOffset(), part.highWatermark());
    }
  }

  /** Closes the stream and completes the follower's fetch. */
  void end() {
    fetch.wake();
  }

  void close() {
    open = false;
    pusher.forget(this);
  }

  // ---- called by the thread that fills a push

  /**
   * Reads the next batches, which may be none. A failure ends the stream, and the follower's next fetch reports it.
   *
   * @return null if the batches would exceed {@code abortAboveBytes}
   */
  @Nullable
  ByteBuffer read(int maxBytes, int abortAboveBytes) {
    FetchRequest.Partition requested = fetch.requested();
    FetchedPartition read = partition.withRecords(FetchedPartition.empty(requested), offset, Long.MAX_VALUE,
        Math.min(maxBytes, requested.maxBytes()), abortAboveBytes);
    if (read == null) {
      return null;
    }
    if (read.error() != null || !partition.replica().serves()) {
      end();
    }
    return Objects.requireNonNullElse(read.records(), NO_BATCHES);
  }

  /** Moves past the batches and returns their entry in a push, or null if the follower would learn nothing. */
  Push.@Nullable Partition advance(ByteBuffer batches, Pusher.Dispatch dispatch) {
    long fromOffset = offset;
    int fromEpoch = lastEpoch;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      offset = BatchFormat.lastOffset(batches, at) + 1;
      lastEpoch = BatchFormat.partitionLeaderEpoch(batches, at);
    }
    long committed = highWatermark;
    if (!batches.hasRemaining() && Math.min(committed, offset) <= sentHighWatermark) {
      return null;
    }
    sentHighWatermark = Math.min(committed, offset);
    unconfirmed.add(new Unconfirmed(offset, sentHighWatermark, batches.remaining(), dispatch));
    return new Push.Partition(fetch.requested().topicId(), fetch.requested().partition(), start.requestSeq(),
        start.leaderEpoch(), fromOffset, fromEpoch, committed, batches);
  }

  boolean hasUnsentRecords() {
    return partition.replica().log().logEndOffset() > offset;
  }

  // ---- called under the pusher's monitor

  /** Forgets the pushes up to these offsets, and returns the size of their batches. */
  long release(long durableOffset, long followerHighWatermark) {
    long bytes = 0;
    while (!unconfirmed.isEmpty() && unconfirmed.element().endOffset() <= durableOffset
        && unconfirmed.element().highWatermark() <= followerHighWatermark) {
      bytes += unconfirmed.remove().bytes();
    }
    return bytes;
  }

  /** Returns when the oldest unconfirmed push was sent, or null if the follower has confirmed all. */
  Pusher.@Nullable Dispatch oldestUnconfirmed() {
    return unconfirmed.isEmpty() ? null : unconfirmed.element().dispatch();
  }
}
