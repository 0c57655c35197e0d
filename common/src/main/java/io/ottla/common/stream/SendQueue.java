package io.ottla.common.stream;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * What waits to be sent on one connection. Small messages go before the parts of large ones, which take turns; of a
 * large one some part is in every buffer, so that it comes to its end. Any thread.
 */
public final class SendQueue {
  private final long maxBytes;
  private final Deque<Message> small = new ArrayDeque<>();
  private final Deque<Message> large = new ArrayDeque<>();
  private long bytes;
  private boolean closed;

  /** @param maxBytes how much may wait; a single message may be larger */
  public SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a message; false when it will never be sent, as too much waits or the connection is over. */
  synchronized boolean offer(Message message) {
    if (closed || (bytes > 0 && bytes + message.length() > maxBytes)) {
      return false;
    }
    bytes += message.length();
    (message.length() > FrameReader.MAX_PART_BYTES ? large : small).add(message);
    return true;
  }

  /** Takes a message back; false when something of it may have been sent. */
  boolean withdraw(Message message) {
    synchronized (this) {
      if (message.isBegun() || !(small.remove(message) || large.remove(message))) {
        return false;
      }
      bytes -= message.length();
    }
    message.gone();
    return true;
  }

  /** Puts the next frames into a buffer that is empty. */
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
    whole.forEach(Message::gone);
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

  /** Ends it. What waits is not sent any more; a message of which a part is missing will never be acted upon. */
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
    left.forEach(Message::gone);
  }

  /** Whether all of a message was taken. */
  synchronized boolean isWhole(Message message) {
    return message.isWhole();
  }
}
