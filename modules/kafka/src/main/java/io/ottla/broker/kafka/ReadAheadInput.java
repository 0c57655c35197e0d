package io.ottla.broker.kafka;

import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A read-ahead buffer that fills only while its connection is paused. TCP delivers a disconnect after all earlier data,
 * so the broker must read past a client's pipelined requests to learn that the client has abandoned them. Not
 * thread-safe.
 */
final class ReadAheadInput extends InputStream {
  private static final int MAX_CHUNK_BYTES = 16 * 1024;
  /** The objects of a chunk, and its first byte. */
  private static final int CHUNK_OVERHEAD = 128;

  /** Sets the timeout for reads from the socket; 0 disables it. */
  interface ReadTimeout {
    void set(int ms) throws IOException;
  }

  /** @param arrivalMs the total duration of the pauses before the bytes arrived */
  private record Chunk(ByteBuffer bytes, long arrivalMs) {}

  private final InputStream in;
  private final ReadTimeout timeout;
  private final FrameMemory.Pause sleep;
  private final ConnectionMemory memory;
  private final MonotonicClock clock;
  private final Queue<Chunk> chunks = new ArrayDeque<>(0);
  private long heldBytes;
  private long pausedMs;
  private long arrivalMs;
  private boolean ended;
  private boolean full;

  ReadAheadInput(InputStream in, ReadTimeout timeout, FrameMemory.Pause sleep, ConnectionMemory memory,
      MonotonicClock clock) {
    this.in = in;
    this.timeout = timeout;
    this.sleep = sleep;
    this.memory = memory;
    this.clock = clock;
  }

  /** Waits for this long, and buffers what the client sends. Throws if the broker closes the connection. */
  void pause(long ms) throws IOException {
    long startMs = clock.millis();
    long elapsedMs = 0;
    full = false;
    while (!ended && !full && elapsedMs < ms) {
      try {
        timeout.set((int) (ms - elapsedMs));
        try {
          readChunk(startMs);
        } finally {
          timeout.set(0);
        }
        elapsedMs = clock.millis() - startMs;
      } catch (SocketTimeoutException e) {
        elapsedMs = ms;
      } catch (IOException e) {
        ended = true; // The buffered requests stay readable, because those with acks=0 must still be executed.
      }
    }
    if (ended || full) {
      sleep.pause(Math.max(0, ms - (clock.millis() - startMs)));
    }
    pausedMs += ms;
  }

  /** Waits for one byte, so that a silent client needs no buffer, and adds the bytes that have arrived with it. */
  private void readChunk(long pauseStartMs) throws IOException {
    if (!memory.tryReserve(heldBytes, CHUNK_OVERHEAD)) {
      full = true;
      return;
    }
    long reserved = CHUNK_OVERHEAD;
    try {
      int first = in.read();
      if (first < 0) {
        ended = true;
        return;
      }
      int available = Math.min(in.available(), MAX_CHUNK_BYTES);
      full = !memory.tryReserve(heldBytes + reserved, available);
      int more = full ? 0 : available;
      reserved += more;
      byte[] bytes = new byte[1 + more];
      bytes[0] = (byte) first;
      int length = 1 + (more == 0 ? 0 : Math.max(0, in.read(bytes, 1, more)));
      chunks.add(new Chunk(ByteBuffer.wrap(bytes, 0, length), pausedMs + clock.millis() - pauseStartMs));
      heldBytes += reserved;
      reserved = 0;
    } finally {
      memory.release(reserved);
    }
  }

  /** Returns whether a pause has found that the client has disconnected. */
  boolean hasEnded() {
    return ended;
  }

  /** Returns whether the last pause ran out of memory, so that unread data may hide a disconnect. */
  boolean wasFull() {
    return full;
  }

  /** Returns the total duration of all pauses. */
  long pausedMs() {
    return pausedMs;
  }

  /** Returns the value that {@link #pausedMs} had when the most recently consumed byte was read from the socket. */
  long arrivalMs() {
    return arrivalMs;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Chunk chunk = chunks.peek();
    if (chunk == null) {
      arrivalMs = pausedMs;
      return ended ? -1 : in.read(into, offset, length);
    }
    arrivalMs = chunk.arrivalMs();
    int count = Math.min(length, chunk.bytes().remaining());
    chunk.bytes().get(into, offset, count);
    if (!chunk.bytes().hasRemaining()) {
      int bytes = CHUNK_OVERHEAD + chunks.remove().bytes().capacity() - 1;
      heldBytes -= bytes;
      memory.release(bytes);
    }
    return count;
  }

  /** Discards the buffered bytes. The socket stays open. */
  @Override
  public void close() {
    chunks.clear();
    memory.release(heldBytes);
    heldBytes = 0;
  }
}
