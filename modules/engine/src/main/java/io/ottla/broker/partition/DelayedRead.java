package io.ottla.broker.partition;

import java.util.function.Consumer;

/** A consumer's read that waits for records to be committed. */
final class DelayedRead extends DelayedOperation<ReadOutcome> {
  private final Isolation isolation;
  private final Consumer<DelayedRead> resume;

  DelayedRead(Purgatory purgatory, Isolation isolation, Consumer<DelayedRead> resume) {
    super(purgatory);
    this.isolation = isolation;
    purgatory.countRead(result());
    this.resume = resume;
  }

  Isolation isolation() {
    return isolation;
  }

  /** Retries the read. The calling thread may read files. */
  void resume() {
    resume.accept(this);
  }
}
