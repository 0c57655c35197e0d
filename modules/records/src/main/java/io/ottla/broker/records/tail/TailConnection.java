package io.ottla.broker.records.tail;

import io.ottla.common.error.OttlaException;

/**
 * The connection of a {@link TailSession}, whatever its events are. Methods block while the client is slow, and throw
 * {@link java.io.UncheckedIOException} if the connection fails.
 */
public interface TailConnection {
  /** Writes whatever the protocol sends before the first event. */
  void begin();

  void failure(OttlaException failure);

  /** Reports that the broker ends the stream before its last event, and that the client should resume it. */
  void interrupted(OttlaException reason);

  /** Writes bytes that keep the connection open and that clients ignore. */
  void keepAlive();

  void flush();

  /**
   * Returns whether the client is slow, and the tail may not wait for it with a page of records. Until the tail calls
   * {@link #awaitClient}, its events are only buffered, even by {@link #flush}.
   */
  boolean isCongested();

  /** Waits until the connection has accepted all events. */
  void awaitClient();

  long bytesWritten();

  /** Returns the number of record events so far. */
  long recordsWritten();

  /** Returns whether the client has closed the connection. Thread-safe. */
  boolean isClientGone();

  void close();
}
