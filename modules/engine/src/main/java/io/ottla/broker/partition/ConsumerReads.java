package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the consumers of one replica, in the roles that a {@link ReplicaChoice} allows. A read that finds too few
 * records waits as a delayed operation until the high watermark advances or the role ends. Thread-safe.
 */
public final class ConsumerReads {
  /** How long one read waits for downloads. A broker that forwards the read waits a second, and then retries. */
  static final long REMOTE_WAIT_MS = 750;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final DirectoryIo io;
  private final PartitionContext context;
  private final ReplicaChoice choice;

  ConsumerReads(LocalReplica replica, PartitionContext context, ReplicaChoice choice) {
    this.replica = replica;
    this.log = replica.log();
    this.io = replica.dir().io();
    this.context = context;
    this.choice = choice;
  }

  /**
   * Reads the records that the isolation level allows. The future completes immediately or once enough data is
   * available. See {@link PartitionReader#read}.
   */
  public CompletableFuture<ReadOutcome> read(OffsetSpec from, Isolation isolation, int maxBytes, int minBytes,
      long maxWaitMs,
      HeldMemory memory) {
    try {
      return RemotePending.retry(REMOTE_WAIT_MS, () -> start(from, isolation, maxBytes, minBytes, maxWaitMs, memory));
    } catch (RemotePending e) {
      return CompletableFuture.completedFuture(readFailure(e));
    }
  }

  /** Reads without waiting for new records or for the bucket, and adds a download that it needs to a list. */
  public ReadOutcome readNow(OffsetSpec from, Isolation isolation, int maxBytes, HeldMemory memory,
      List<RemotePending> downloads) {
    try {
      return start(from, isolation, maxBytes, 0, 0, memory).join(); // a read with no wait time completes immediately
    } catch (RemotePending e) {
      downloads.add(e);
      return readFailure(e);
    }
  }

  private CompletableFuture<ReadOutcome> start(OffsetSpec from, Isolation isolation, int maxBytes, int minBytes,
      long maxWaitMs, HeldMemory memory) {
    try {
      CommittedLog committed = committed();
      long offset = from instanceof OffsetSpec.AtTime(long timestamp)
          ? committed.remote().offsetForTimestamp(timestamp, committed.limit(isolation)).map(OffsetAtTimestamp::offset)
              .orElseGet(() -> onDisk(committed, memory, () -> committed.startOffset(from, isolation)))
          : committed.startOffset(from, isolation);
      ReadOutcome.Ok found =
          find(committed, offset, isolation, maxBytes, maxWaitMs <= 0 ? 0 : Math.max(1, minBytes), memory);
      if (found != null) {
        return CompletableFuture.completedFuture(found);
      }
      if (!context.purgatory().admit()) {
        throw new OttlaException(ErrorCode.BUSY, "too many reads are waiting on this broker");
      }
      Retry retry =
          (now, expired) -> find(now, offset, isolation, maxBytes, expired ? 0 : Math.max(1, minBytes), memory);
      DelayedRead read = new DelayedRead(context.purgatory(), isolation, waiting -> resume(waiting, retry, false));
      if (delay(read, committed.limit(read.isolation()))) {
        read.expireAfter(maxWaitMs, () -> Thread.startVirtualThread(() -> resume(read, retry, true)));
      } else {
        resume(read, retry, false);
      }
      return read.result();
    } catch (RemotePending e) {
      throw e;
    } catch (OttlaException | LogFailedException | LogClosedException e) {
      return CompletableFuture.completedFuture(readFailure(e));
    }
  }

  /** Repeats a delayed read. Returns null if there are still too few records. */
  private interface Retry {
    ReadOutcome.@Nullable Ok read(CommittedLog committed, boolean expired);
  }

  private ReadOutcome.@Nullable Ok find(CommittedLog committed, long offset, Isolation isolation, int maxBytes,
      int minBytes,
      HeldMemory memory) {
    long startNanos = System.nanoTime();
    ReadOutcome.Ok found;
    if (offset < committed.logStart()) { // the records were deleted while the read was delayed
      throw committed.trimmed(offset);
    } else if (offset >= committed.limit(isolation)) {
      found = committed.read(offset, isolation, maxBytes, minBytes, memory);
    } else if (committed.remote().contains(offset)) {
      if (committed.onFollower()) { // local retention has passed the offset since the follower was chosen
        throw ErrorCode.NOT_LEADER.exception("the follower's disk no longer has offset " + offset);
      }
      found = committed.readRemote(offset, isolation, maxBytes, memory);
    } else {
      found = this.<ReadOutcome.@Nullable Ok>onDisk(committed, memory,
          () -> committed.read(offset, isolation, maxBytes, minBytes, memory));
    }
    if (found != null) {
      recordRead(committed, found.batches().remaining(), System.nanoTime() - startNanos);
    }
    return found;
  }

  /** Runs a task that reads files. A follower does not wait for a hung disk, because the leader can serve the read. */
  private <T extends @Nullable Object> T onDisk(CommittedLog committed, HeldMemory memory, Supplier<T> task) {
    try {
      return committed.onFollower() ? io.requestOrAbandon(task, memory::retainUntil) : io.request(task);
    } catch (OttlaException e) {
      throw committed.forConsumer(ofLocalRead(e));
    }
  }

  /**
   * Converts the error of a read of the local files. The records that local retention deletes during a read are still
   * in the bucket, so the consumer must not skip them. The retry finds out whether they are below the log start.
   */
  OttlaException ofLocalRead(OttlaException error) {
    return error.code() == ErrorCode.OFFSET_TRIMMED && replica.remote() != null ? RemotePending.moved() : error;
  }

  static OttlaException followerIsHung() {
    return ErrorCode.NOT_LEADER.exception("the follower's log directory has not completed a file operation within "
        + DirectoryIo.LONG_STALL_MS + " ms");
  }

  /** Counts the bytes that a consumer has read. */
  void recordRead(CommittedLog committed, int bytes, long nanos) {
    context.observer().read(replica.topic(), bytes, nanos);
    if (committed.onFollower()) {
      context.observer().readFromFollower(bytes);
    }
  }

  /** Returns the readable part of the log, or throws NOT_LEADER if the replica has none of the allowed roles. */
  CommittedLog committed() {
    return replica.lock().unlessStalled(DirectoryIo.LONG_STALL_MS, () -> {
      FollowerReplica follower = follower();
      if (follower != null) {
        replica.following().onRead();
        return committed(follower.leaderEpoch(), true, true);
      }
      LeaderReplica leader = replica.requireLeader();
      return committed(leader.leaderEpoch(), leader.latestOffset().isPresent(), false);
    }, () -> {
      throw replica.leads() ? io.stalled() : followerIsHung();
    });
  }

  private CommittedLog committed(int leaderEpoch, boolean proven, boolean onFollower) {
    long localStart = log.logStartOffset();
    RemoteRange remote = new RemoteRange(log, context.remote(), replica.remote(), replica.logStart(), localStart);
    return new CommittedLog(log, context.session().leaseValid(), remote, replica.highWatermark(),
        replica.readableEnd(Isolation.READ_COMMITTED), log.logEndOffset(), leaderEpoch, proven, onFollower);
  }

  private @Nullable FollowerReplica follower() {
    return choice == ReplicaChoice.NEAREST ? replica.following().readableRole() : null;
  }

  private boolean hasRole() {
    return replica.leader() != null || follower() != null;
  }

  /**
   * Returns whether this replica is a follower that can serve a read from the position. Only the leader decides that
   * an offset is out of range, and where a tiered log starts, because a follower's metadata can be older than its log.
   */
  public boolean servesAsFollower(OffsetSpec from) {
    return !io.isReadStalled(DirectoryIo.SHORT_STALL_MS) && replica.lock().unlessStalled(DirectoryIo.SHORT_STALL_MS,
        () -> follower() != null && (from instanceof OffsetSpec.At(long offset)
            ? offset >= Math.max(replica.logStart(), log.logStartOffset()) && offset <= log.logEndOffset()
            : replica.remote() == null),
        () -> false);
  }

  /**
   * Returns the first of the nearby replicas, in assignment order, to which this leader may send a consumer. Without a
   * lease, the leader keeps its consumers: the followers probably have none either, and would send them back.
   */
  OptionalInt redirect(Set<Integer> nearby, long offset) {
    if (nearby.isEmpty() || !context.session().leaseValid()) {
      return OptionalInt.empty();
    }
    return replica.lock().forClient(() -> {
      LeaderReplica leader = replica.requireLeader();
      for (int follower : leader.view().state().replicas()) {
        if (nearby.contains(follower)
            && leader.canServeReads(follower, offset, context.brokers(), context.clock().millis())) {
          context.observer().redirected();
          return OptionalInt.of(follower);
        }
      }
      return OptionalInt.empty();
    });
  }

  /**
   * Registers a delayed read and returns true, unless more offsets have become readable, the role has ended or a hung
   * disk blocks the lock.
   */
  private boolean delay(DelayedRead read, long knownEnd) {
    return replica.lock().unlessStalled(DirectoryIo.LONG_STALL_MS, () -> {
      boolean waits = hasRole() && replica.readableEnd(read.isolation()) <= knownEnd;
      if (waits) {
        replica.waiters().add(read);
      }
      return waits;
    }, () -> false);
  }

  /**
   * Registers a wait that ends when the offset {@code end} becomes readable or this replica's role ends. If either is
   * already the case, the wait ends immediately.
   *
   * @return whether the wait was registered, in which case the caller must remove it later
   */
  boolean await(DelayedPoll poll, long end) {
    boolean waits = replica.lock().unlessStalled(DirectoryIo.LONG_STALL_MS, () -> {
      boolean quiet = hasRole() && replica.readableEnd(poll.isolation()) <= end;
      if (quiet) {
        replica.waiters().add(poll);
      }
      return quiet;
    }, () -> false);
    if (!waits) {
      poll.wake();
    }
    return waits;
  }

  void remove(DelayedPoll poll) {
    replica.lock().runOrDefer(() -> replica.waiters().remove(poll));
  }

  /** Retries a delayed read. Must run on a thread that may read files. */
  private void resume(DelayedRead read, Retry retry, boolean expired) {
    try {
      while (!read.isCompleted()) {
        CommittedLog committed = committed();
        ReadOutcome.Ok found = retry.read(committed, expired);
        if (found != null) {
          replica.lock().runOrDefer(() -> replica.waiters().remove(read));
          read.complete(found);
        } else if (delay(read, committed.limit(read.isolation()))) {
          return;
        }
      }
    } catch (OttlaException | LogFailedException | LogClosedException e) {
      read.complete(readFailure(e));
    }
  }

  /** Converts an exception to a failed result. A read has no side effects, so it can be retried at the next leader. */
  ReadOutcome.Failed readFailure(RuntimeException e) {
    return switch (e) {
      case OttlaException rejection -> new ReadOutcome.Failed(rejection.code(), rejection.getMessage());
      case LogFailedException failure -> {
        replica.failed(failure);
        yield new ReadOutcome.Failed(ErrorCode.NOT_LEADER, "the replica's log failed; another replica must take over");
      }
      case LogClosedException _ -> new ReadOutcome.Failed(ErrorCode.NOT_LEADER, "the partition was closed");
      default -> throw e;
    };
  }
}
