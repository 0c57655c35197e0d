package io.ottla.broker.partition;

import io.ottla.common.error.OttlaException;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls the segments that the batches of one request would roll, concurrently and ahead of the appends. Evenly written
 * partitions reach their segment's size or age together, and each roll takes four flushes. An instance is used once, by
 * one thread that holds no replica's lock.
 */
public final class SegmentRolls {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentRolls.class);

  private final Map<LocalReplica, ByteBuffer> due = new LinkedHashMap<>();

  /** Notes a batch that is about to be appended. Never blocks. */
  public void add(DirectPartition partition, ByteBuffer batch) {
    LocalReplica replica = partition.replica();
    if (replica.leads() && replica.log().appender().isRollDue(batch, nowMs(replica)) && !replica.dir().isHung()) {
      due.putIfAbsent(replica, batch);
    }
  }

  /** Notes a transaction marker that is about to be appended. Never blocks. */
  public void add(DirectPartition partition, TransactionMarker marker) {
    add(partition, marker.toBatch(nowMs(partition.replica())));
  }

  private static long nowMs(LocalReplica replica) {
    return replica.context().clock().forRecords();
  }

  /** Rolls the segments. A single roll is left to its append. Never throws. */
  public void run() {
    if (due.size() <= 1) {
      return;
    }
    try {
      due.keySet().iterator().next().dir().store().concurrently(due.entrySet(),
          one -> roll(one.getKey(), one.getValue()));
    } catch (RuntimeException e) {
      LOG.error("event=segment_rolls_failed", e); // each append rolls its own segment instead
    }
  }

  private static void roll(LocalReplica replica, ByteBuffer batch) {
    try {
      replica.lock().forClient(() -> replica.guarded(false, () -> {
        if (replica.leads()) {
          replica.log().appender().rollIfDue(batch, nowMs(replica));
        }
        return true;
      }));
    } catch (OttlaException e) {
      // The disk is full or hung, which the append reports to the client.
    }
  }
}
