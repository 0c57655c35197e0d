package io.ottla.benchmarks.load;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/** Checks the result of every batch of one topic, and counts the results. Each partition has only one producer. */
final class Acknowledgements {
  private final int recordsPerBatch;
  private final AtomicLongArray ends;
  private final LongAdder batches = new LongAdder();
  private final Map<Errors, Long> errors = new ConcurrentHashMap<>();

  Acknowledgements(int partitions, int recordsPerBatch) {
    this.recordsPerBatch = recordsPerBatch;
    this.ends = new AtomicLongArray(partitions);
  }

  /** Returns the partitions that must be retried. Fails after any other error, or if an offset was assigned twice. */
  List<Integer> check(List<Integer> sent, List<PartitionProduceResponse> results) {
    BitSet missing = new BitSet();
    sent.forEach(missing::set);
    List<Integer> retries = new ArrayList<>();
    for (PartitionProduceResponse result : results) {
      missing.clear(result.index());
      Errors error = Errors.forCode(result.errorCode());
      if (error == Errors.NONE) {
        if (result.baseOffset() < ends.getAndSet(result.index(), result.baseOffset() + recordsPerBatch)) {
          throw new BenchmarkFailure("An acknowledged offset was assigned again: " + result);
        }
        batches.increment();
      } else if (error.exception() instanceof RetriableException) {
        failed(error, 1);
        retries.add(result.index());
      } else {
        throw new BenchmarkFailure("A batch was rejected with " + error + ": " + result);
      }
    }
    if (!missing.isEmpty() || results.size() != sent.size()) {
      throw new BenchmarkFailure("A response does not have one result for each of the partitions " + sent + ".");
    }
    return retries;
  }

  void failed(Errors error, long count) {
    errors.merge(error, count, Long::sum);
  }

  long batches() {
    return batches.sum();
  }

  Map<Errors, Long> errors() {
    return Map.copyOf(errors);
  }

  /** Returns the offset after the last acknowledged record. */
  long end(int partition) {
    return ends.get(partition);
  }
}
