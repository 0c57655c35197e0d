package io.ottla.broker.gateway.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.record.Compression;
import io.ottla.common.security.Caller;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One request's records for one partition, which stay together and in order, until their outcome is known. */
final class PendingProduce {
  private volatile Part records;

  private final long size;
  private final long batchLimit;
  private final Compression compression;
  private final Acks acks;
  private final long deadlineMs;
  private final long sinceNanos = System.nanoTime();
  private final List<Caller> clients;
  private final CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();

  /** Some of a request's records. */
  record Part(ProducerRecords all, int[] indexes) {
    int size() {
      return indexes.length;
    }
  }

  /**
   * @param size upper bound of the bytes they add to a batch
   * @param batchLimit largest batch the topic accepts
   * @param compression how the topic wants batches stored
   */
  PendingProduce(Part records, long size, long batchLimit, Compression compression,
      Acks acks, long deadlineMs, List<Caller> clients) {
    this.records = records;
    this.size = size;
    this.batchLimit = batchLimit;
    this.compression = compression;
    this.acks = acks;
    this.deadlineMs = deadlineMs;
    this.clients = clients;
  }

  Part records() {
    return records;
  }

  /**
   * The request is about to be answered, and its batch goes on: that must not keep the request's body, which no budget
   * counts any more.
   */
  void outliveRequest() {
    Part shared = records;
    List<ProducerRecord> copies = Arrays.stream(shared.indexes()).mapToObj(shared.all()::get).toList();
    records = new Part(ProducerRecords.of(copies), IntStream.range(0, copies.size()).toArray());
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

  /**
   * Completed by one of the broker's own threads, never exceptionally, and at the latest shortly after the deadline.
   */
  CompletableFuture<AppendOutcome> outcome() {
    return outcome;
  }
}
