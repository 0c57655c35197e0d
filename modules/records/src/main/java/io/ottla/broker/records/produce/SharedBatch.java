package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.security.Caller;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A batch that combines the records of one or more produce requests, in request order. Immutable. */
final class SharedBatch {
  private static final int HEADER_BYTES = 128;

  private final List<PendingProduce> requests;
  private final int records;
  private final long size;
  private final long deadlineMs;

  /**
   * @param requests one or more requests, all with the same acks
   */
  SharedBatch(List<PendingProduce> requests) {
    int count = 0;
    long bytes = 0;
    long latestMs = Long.MIN_VALUE;
    for (PendingProduce one : requests) {
      count += one.records().size();
      bytes += one.size();
      latestMs = Math.max(latestMs, one.deadlineMs());
    }
    this.requests = requests;
    this.records = count;
    this.size = bytes;
    this.deadlineMs = latestMs;
  }

  List<PendingProduce> requests() {
    return requests;
  }

  int records() {
    return records;
  }

  /** Returns an upper bound on the batch's size in bytes. */
  long size() {
    return size;
  }

  /** Returns the latest deadline of the batch's requests. */
  long deadlineMs() {
    return deadlineMs;
  }

  Acks acks() {
    return requests.getFirst().acks();
  }

  /** Returns all clients that have records in this batch, so that the leader can authorize them again. */
  List<Caller> clients() {
    List<Caller> first = requests.getFirst().clients();
    Set<Caller> others = null;
    for (PendingProduce one : requests) {
      if (!one.clients().equals(first)) {
        others = others == null ? new HashSet<>(first) : others;
        others.addAll(one.clients());
      }
    }
    return others == null ? first : List.copyOf(others);
  }

  ByteBuffer encode(IdempotentProducer.@Nullable Identity identity) {
    BatchBuilder builder = new BatchBuilder((int) Math.min(size + HEADER_BYTES, Integer.MAX_VALUE - 16L));
    if (lacksTimes()) {
      builder.leaderGivesTimes();
    }
    for (PendingProduce one : requests) {
      PendingProduce.Part part = one.records();
      for (int index : part.indexes()) {
        long timestamp = part.all().timestamp(index);
        part.all().addTo(builder, index, timestamp == ProducerRecords.NONE ? TimestampRules.NONE : timestamp);
      }
    }
    if (identity != null) {
      builder.producer(identity.producerId(), identity.epoch(), identity.sequence());
    }
    return builder.finish(requests.getFirst().compression());
  }

  private boolean lacksTimes() {
    for (PendingProduce one : requests) {
      PendingProduce.Part part = one.records();
      for (int index : part.indexes()) {
        if (part.all().timestamp(index) == ProducerRecords.NONE) {
          return true;
        }
      }
    }
    return false;
  }

  /** Completes each request that is still pending with its part of the batch's outcome. */
  void complete(AppendOutcome outcome) {
    long before = 0;
    for (PendingProduce one : requests) {
      one.outcome().complete(outcome instanceof AppendOutcome.Ok written && written.baseOffset() >= 0
          ? new AppendOutcome.Ok(written.baseOffset() + before, written.leaderEpoch(), written.logStartOffset(),
              written.time())
          : outcome);
      before += one.records().size();
    }
  }
}
