package io.ottla.broker.partition;

import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the reports for one fetcher's leader. The partitions that a thread flushes together share a message.
 * Thread-safe.
 */
public final class Reporter {
  private final EventLoop loop;
  private final Consumer<List<Report.Partition>> leader;
  private final Runnable sendAll = this::sendAll;
  private List<Report.Partition> queued = new ArrayList<>();

  /** @param leader sends a message without blocking */
  public Reporter(EventLoop loop, Consumer<List<Report.Partition>> leader) {
    this.loop = loop;
    this.leader = leader;
  }

  /** The caller must call {@link #send} when it has released the replica's lock. */
  synchronized void add(Report.Partition part) {
    queued.add(part);
  }

  void send() {
    loop.coalesce(sendAll);
  }

  private void sendAll() {
    List<Report.Partition> parts;
    synchronized (this) {
      parts = queued;
      queued = new ArrayList<>();
    }
    if (!parts.isEmpty()) {
      leader.accept(parts);
    }
  }
}
