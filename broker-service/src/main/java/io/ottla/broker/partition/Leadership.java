package io.ottla.broker.partition;

import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One leadership of a partition at this broker, for a component that keeps its state there. It ends with the leader
 * epoch, and no other begins under its name: what is appended or committed here belongs to this epoch. Any thread.
 */
public interface Leadership {
  int epoch();

  /** The log end when this was asked for: all that was acknowledged before lies below. */
  long start();

  /**
   * Shows the records below {@link #start}, also those that are not committed yet. Reads files.
   *
   * @throws io.ottla.common.error.OttlaException when the log cannot be read to that end
   */
  void replay(Consumer<Record> reader);

  /**
   * Appends a batch, and waits for nothing.
   *
   * @return the offset after its last record
   * @throws io.ottla.common.error.OttlaException when it is refused, with NOT_LEADER once the leadership is over; or
   *     when its fate is unknown
   */
  long append(ByteBuffer batch);

  /** First offset not committed. */
  long highWatermark();

  /**
   * Completes, never exceptionally, with true once all below an offset is committed in this epoch; with false when that
   * is uncertain: the leadership ended first, too few replicas are in sync, or it takes too long. Dependents must be
   * short.
   */
  CompletableFuture<Boolean> committed(long offset);

  /** Whether no other broker can lead the partition by now. What was committed just now needs no such proof. */
  boolean isCertain();
}
