package io.ottla.broker.remote.status;

import java.time.Duration;

/** A background task of tiered storage that {@code ottla storage sync} can run to completion. Tasks are beans. */
public interface RemoteTask {
  enum Stage {
    /** Uploads or copies the stable records of the partitions that this broker leads. */
    RECORDS,
    /** Writes a checkpoint. A sync runs this stage on one broker, which can be any, after all records are uploaded. */
    CHECKPOINT
  }

  default Stage stage() {
    return Stage.RECORDS;
  }

  /**
   * Blocks until everything that was due at the time of the call is committed.
   *
   * @throws RuntimeException with a message for the operator, if the work has failed or the timeout has passed
   */
  void sync(Duration timeout);
}
