package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.record.Compression;
import io.ottla.common.security.Caller;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The records of one request for one partition that await their outcome. They stay in one batch and in order. */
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

  /** A subset of a request's records, selected by index. */
  record Part(ProducerRecords all, int[] indexes) {
    int size() {
      return indexes.length;
    }
  }

  /**
   * @param size an upper bound on the bytes that the records add to a batch
   * @param batchLimit the maximum batch size that the topic accepts
   * @param compression the topic's compression type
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
   * Copies the records out of the request body when the request completes before its batch does. The batch must not
   * retain the body, which the memory budget no longer counts.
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

  /** Returns the {@link System#nanoTime} at which the records were ready to be sent. */
  long sinceNanos() {
    return sinceNanos;
  }

  List<Caller> clients() {
    return clients;
  }

  /**
   * Returns the future outcome. One of the broker's internal threads completes it, never exceptionally, and at the
   * latest shortly after the deadline.
   */
  CompletableFuture<AppendOutcome> outcome() {
    return outcome;
  }
}
