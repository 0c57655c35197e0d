package io.ottla.common.stream;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The queue of outgoing messages for one connection. Small messages have priority over large ones, whose frames are
 * sent round-robin. Part of each write buffer is reserved for large messages, so that they are not starved. This class
 * is thread-safe.
 */
public final class SendQueue {
  private final long maxBytes;
  private final Deque<Message> small = new ArrayDeque<>();
  private final Deque<Message> large = new ArrayDeque<>();
  private long bytes;
  private boolean closed;

  /** Creates a queue that holds at most {@code maxBytes}. A larger message is accepted if the queue is empty. */
  public SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a message. Returns false if the queue is full or closed, in which case the message is never sent. */
  synchronized boolean offer(Message message) {
    if (closed || (bytes > 0 && bytes + message.length() > maxBytes)) {
      return false;
    }
    bytes += message.length();
    (message.length() > FrameReader.MAX_PART_BYTES ? large : small).add(message);
    return true;
  }

  /** Removes a message from the queue. Returns false if part of it may already have been sent. */
  boolean withdraw(Message message) {
    synchronized (this) {
      if (message.isStarted() || !(small.remove(message) || large.remove(message))) {
        return false;
      }
      bytes -= message.length();
    }
    message.release();
    return true;
  }

  /** Writes the next frames into an empty buffer. */
  public void take(ByteBuffer out) {
    List<Message> whole = new ArrayList<>();
    synchronized (this) {
      int forLarge = large.isEmpty() ? 0 : Math.min(FrameReader.MAX_PART_BYTES, out.capacity() / 4);
      while (!small.isEmpty() && out.remaining() - forLarge >= FrameReader.HEADER_BYTES + small.element().length()) {
        takeFrame(small, out, whole);
      }
      while (!large.isEmpty() && out.remaining() > FrameReader.HEADER_BYTES) {
        takeFrame(large, out, whole);
      }
    }
    whole.forEach(Message::release);
  }

  private void takeFrame(Deque<Message> from, ByteBuffer out, List<Message> whole) {
    Message next = from.remove();
    next.writeFrame(out);
    if (next.isWhole()) {
      bytes -= next.length();
      whole.add(next);
    } else {
      from.add(next);
    }
  }

  /** Closes the queue and discards its messages. The peer never processes a partly sent message. */
  public void close() {
    List<Message> left = new ArrayList<>();
    synchronized (this) {
      closed = true;
      left.addAll(small);
      left.addAll(large);
      small.clear();
      large.clear();
      bytes = 0;
    }
    left.forEach(Message::release);
  }

  /** Returns whether all frames of the message have been taken from the queue. */
  synchronized boolean isWhole(Message message) {
    return message.isWhole();
  }
}
