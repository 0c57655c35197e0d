package io.ottla.broker.gateway.tail;

import io.ottla.common.error.OttlaException;

/**
 * The port through which a tail writes to its client. Methods block while the client is slow, and throw
 * {@link java.io.UncheckedIOException} if the connection fails.
 */
public interface TailOutput extends TailEvents {
  /** Writes whatever the protocol sends before the first event. */
  void begin();

  /** Sends the name under which a group's tail is a member of the group. */
  void member(String name);

  void failure(OttlaException failure);

  /** Reports that the broker ends the tail before its {@link #end}, and that the client should resume it. */
  void interrupted(OttlaException reason);

  /** Writes bytes that keep the connection open and that clients ignore. */
  void keepAlive();

  void flush();

  long bytesWritten();

  /** Returns the number of record events so far. */
  long recordsWritten();

  /** Returns whether the client has closed the connection. Thread-safe. */
  boolean isClientGone();

  void close();
}
