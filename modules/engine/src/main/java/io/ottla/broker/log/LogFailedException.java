package io.ottla.broker.log;

import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;

/**
 * Thrown when a log's storage has failed or one of its invariants is violated. The log rejects all further operations,
 * because it no longer knows which data is durable.
 */
public final class LogFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Scope {
    /** The stored data is corrupt. This replica must be rebuilt from its leader; other replicas are not affected. */
    REPLICA,
    /** A file could not be read, written or flushed. The entire log directory is no longer reliable. */
    DIRECTORY
  }

  private final Scope scope;

  /** Derives the scope from the cause: corrupt data affects one replica, any other failure the whole directory. */
  public LogFailedException(String message, Throwable cause) {
    super(message, cause);
    boolean contents = cause instanceof MalformedBatchException || cause instanceof CorruptLogException;
    this.scope = contents ? Scope.REPLICA : Scope.DIRECTORY;
  }

  public Scope scope() {
    return scope;
  }

  /** Thrown when a log's files are readable but corrupt: the batches are not in the required sequence. */
  static final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptLogException(String message) {
      super(message);
    }
  }
}
