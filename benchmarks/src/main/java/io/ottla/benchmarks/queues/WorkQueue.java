package io.ottla.benchmarks.queues;

import java.io.IOException;
import java.util.List;

/** A queue with HTTP workers, or a share group of Ottla or Apache Kafka. */
interface WorkQueue {
  /** One client with its own connections. It may be used by one thread at a time. */
  interface Worker extends AutoCloseable {
    /**
     * Receives and acknowledges at most one batch, and waits briefly if there is none. Reports each acknowledgement to
     * the backlog after the broker has confirmed it, which may happen during a later call.
     */
    void work() throws Exception;

    @Override
    void close() throws IOException;
  }

  Backlog backlog();

  /** Returns workers that are ready to receive up to {@code batch} messages at a time. The backlog must be empty. */
  List<Worker> join(int workers, int batch) throws Exception;
}
