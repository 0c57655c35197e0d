package io.ottla.broker.partition;

import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A handle to this broker's leadership of a partition in one leader epoch, for a component that stores its state in
 * that partition. The handle becomes permanently invalid when the epoch ends, so everything appended or committed
 * through it belongs to that epoch. Thread-safe.
 */
public interface Leadership {
  int epoch();

  /** Returns the log end offset when this handle was created. All records acknowledged earlier are below it. */
  long start();

  /**
   * Passes all records below {@link #start} to the reader, including uncommitted records. Performs file I/O.
   *
   * @throws io.ottla.common.error.OttlaException if the log cannot be read up to that offset
   */
  void replay(Consumer<Record> reader);

  /**
   * Appends a batch without waiting for it to be flushed or replicated.
   *
   * @return the offset after the batch's last record
   * @throws io.ottla.common.error.OttlaException if the batch is rejected (with NOT_LEADER once the leadership has
   *     ended), or if the outcome is unknown
   */
  long append(ByteBuffer batch);

  /** Returns the first offset that is not committed. */
  long highWatermark();

  /**
   * Returns a future that completes with true once all records below the offset are committed in this epoch. It
   * completes with false if the outcome is unknown: the leadership ended first, too few replicas are in sync, or the
   * wait timed out. It never completes exceptionally, and its callbacks must be short.
   */
  CompletableFuture<Boolean> committed(long offset);

  /**
   * Returns whether the broker's time-limited lease from the controllers guarantees that no other broker leads the
   * partition. The check is unnecessary immediately after records have been committed.
   */
  boolean isCertain();
}
