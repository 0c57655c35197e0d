package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.Reporter;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.Push;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Appends the pushes that leaders send to this broker. Each fetcher has a queue for each log directory, so that a hung
 * disk delays no other. The queues never wait for the flush of an append. Thread-safe.
 */
final class PushReceiver {
  private final HostedPartitions partitions;
  private final Fetchers fetchers;
  private final EventLoop loop;
  private final Map<Source, Lane> lanes = new ConcurrentHashMap<>();

  private record Source(FetcherId fetcher, LogDir dir) {}

  private record Received(LocalReplica replica, Push.Partition part) {
    boolean needsOwnFlush() {
      return replica.following().needsOwnFlush(part);
    }
  }

  /** The partitions of one push that are in one log directory. They keep all bytes of the push in memory. */
  private record Share(List<Received> received, long bytes) {}

  PushReceiver(HostedPartitions partitions, Fetchers fetchers, EventLoop loop) {
    this.partitions = partitions;
    this.fetchers = fetchers;
    this.loop = loop;
  }

  /** Queues a push. Never blocks. */
  void accept(Push push) {
    Map<LogDir, List<Received>> byDir = new LinkedHashMap<>();
    long bytes = 0;
    for (Push.Partition part : push.partitions()) {
      bytes += part.batches().remaining();
      Partition hosted = partitions.get(new TopicIdPartition(part.topicId(), part.partition()));
      if (hosted != null) {
        byDir.computeIfAbsent(hosted.replica().dir(), _ -> new ArrayList<>()).add(new Received(hosted.replica(), part));
      }
    }
    FetcherId fetcher = new FetcherId(push.leaderId(), push.fetcher());
    for (Map.Entry<LogDir, List<Received>> dir : byDir.entrySet()) {
      lanes.computeIfAbsent(new Source(fetcher, dir.getKey()), Lane::new).add(new Share(dir.getValue(), bytes));
    }
  }

  /** A serial executor for the pushes of one source. Small ones run in the event loop. */
  private final class Lane {
    private final Source source;
    private final Reporter reporter;
    private final HeldMemory memory = fetchers.services().memory().open(MemoryUse.REPLICATION);
    private final Queue<Share> queued = new ArrayDeque<>();
    /** These totals include the push that is being appended. */
    private long bytes;
    private int parts;
    private boolean active;

    Lane(Source source) {
      this.source = source;
      this.reporter = new Reporter(loop, reported -> fetchers.services().report(source.fetcher(), reported));
    }

    void add(Share share) {
      synchronized (this) {
        if (bytes > fetchers.services().settings().maxBytes()) {
          return; // the disk hangs, and the leader ends the pushes when it misses their report
        }
        queued.add(share);
        count(share.bytes(), share.received().size());
        if (active) {
          return;
        }
        active = true;
      }
      boolean usesLoop = !source.fetcher().catchesUp() && !fetchers.services().settings().severalDirectories();
      if (!usesLoop || !isShort() || !loop.offer(this::run)) {
        loop.workers().execute(this::run);
      }
    }

    private synchronized void count(long moreBytes, int moreParts) {
      bytes += moreBytes;
      parts += moreParts;
      memory.holdAnyway(bytes);
    }

    private synchronized boolean isShort() {
      return bytes <= EventLoop.MAX_BYTES && parts <= EventLoop.MAX_TASKS;
    }

    private void run() {
      for (List<Share> next = peekAll(); !next.isEmpty(); next = peekAll()) {
        if (loop.inEventLoop() && (!isShort() || needsOwnFlushes(next))) {
          loop.workers().execute(this::run);
          return;
        }
        List<Share> together = next;
        EventLoop.coalescing(() -> together.forEach(this::append));
      }
    }

    private synchronized List<Share> peekAll() {
      active = !queued.isEmpty();
      return List.copyOf(queued);
    }

    private static boolean needsOwnFlushes(List<Share> shares) {
      return shares.stream().flatMap(share -> share.received().stream()).anyMatch(Received::needsOwnFlush);
    }

    /** The partitions that flush their own files, for example to roll a segment, are appended concurrently. */
    private void append(Share share) {
      List<Received> flushing = new ArrayList<>();
      for (Received one : share.received()) {
        if (share.received().size() > 1 && !loop.inEventLoop() && one.needsOwnFlush()) {
          flushing.add(one);
        } else {
          append(one);
        }
      }
      source.dir().store().concurrently(flushing, this::append);
      synchronized (this) {
        queued.remove();
        count(-share.bytes(), -share.received().size());
      }
    }

    private void append(Received one) {
      if (!one.replica().following().onPush(one.part(), reporter)) {
        fetchers.fetchAgain(one.replica().id());
      }
    }
  }
}
