package io.ottla.broker.gateway;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.access.Clients;
import io.ottla.common.record.Compression;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One request's records for one partition, which stay together and in order, until their outcome is known. */
final class PendingProduce {
  private final List<ProducerRecord> records;

  private final long size;
  private final long batchLimit;
  private final Compression compression;
  private final Acks acks;
  private final long deadlineMs;
  private final long sinceNanos = System.nanoTime();
  private final List<Caller> clients = Clients.current();
  private final CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();

  /**
   * @param size upper bound of the bytes they add to a batch
   * @param batchLimit largest batch the topic accepts
   * @param compression how the topic wants batches stored
   */
  PendingProduce(List<ProducerRecord> records, long size, long batchLimit, Compression compression,
      Acks acks, long deadlineMs) {
    this.records = records;
    this.size = size;
    this.batchLimit = batchLimit;
    this.compression = compression;
    this.acks = acks;
    this.deadlineMs = deadlineMs;
  }

  List<ProducerRecord> records() {
    return records;
  }

  long size() {
    return size;
  }

  long batchLimit() {
    return batchLimit;
  }

  Compression compression() {
    return compression;
  }

  Acks acks() {
    return acks;
  }

  long deadlineMs() {
    return deadlineMs;
  }

  /** When it was ready to be sent. */
  long sinceNanos() {
    return sinceNanos;
  }

  /** Whose records these are. */
  List<Caller> clients() {
    return clients;
  }

  /** Completed by one of the broker's own threads, never exceptionally, and at the latest shortly after the deadline. */
  CompletableFuture<AppendOutcome> outcome() {
    return outcome;
  }
}
