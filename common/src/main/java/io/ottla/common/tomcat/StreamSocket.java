package io.ottla.common.tomcat;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.SlowClients;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * The write path of a stream, with backpressure that holds little memory. If the socket is full, a write waits for the
 * client, provided that {@link SlowClients} lets the stream keep its page of records. Otherwise the stream becomes
 * <em>congested</em>, and its writes go to a backlog. Its owner then finishes the current event, drops the page, and
 * calls {@link #awaitClient}. Not thread-safe.
 */
final class StreamSocket {
  /** The heap of a backlog entry besides its bytes. */
  private static final int ENTRY_BYTES = 32;

  private final SocketWrapperBase<?> socket;
  private final ClientSocket client;
  private final HeldMemory memory;
  private final HeldMemory backlogMemory;
  private List<byte[]> backlog = new ArrayList<>();
  private boolean congested;

  /** @param memory the stream's reservation, which includes its page */
  StreamSocket(SocketWrapperBase<?> socket, HeldMemory memory) {
    this.socket = socket;
    this.client = new ClientSocket(socket);
    this.memory = memory;
    this.backlogMemory = memory.openAnother();
  }

  boolean isCongested() {
    return congested;
  }

  void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (!congested) {
        fillBuffer(bytes);
        if (bytes.hasRemaining()) {
          flush();
        }
      } else if (!addToBacklog(bytes)) {
        awaitClient();
      }
    }
  }

  /** Writes to Tomcat's buffer directly, because its non-blocking write would allocate 64 KiB for any overflow. */
  private void fillBuffer(ByteBuffer bytes) throws IOException {
    SocketBufferHandler buffers = socket.getSocketBufferHandler();
    if (socket.isClosed()) {
      throw new ClosedChannelException();
    }
    buffers.configureWriteBufferForWrite();
    ByteBuffer buffer = buffers.getWriteBuffer();
    int length = Math.min(buffer.remaining(), bytes.remaining());
    buffer.put(bytes.slice(bytes.position(), length));
    bytes.position(bytes.position() + length);
  }

  /** Returns false if the memory is not available, or if the backlog would be larger than the page that it replaces. */
  private boolean addToBacklog(ByteBuffer bytes) {
    long more = (long) bytes.remaining() + ENTRY_BYTES;
    if (backlogMemory.bytes() + more > memory.bytes() || !backlogMemory.tryAdd(more)) {
      return false;
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    backlog.add(copy);
    return true;
  }

  /** Sends the buffered bytes, unless the stream is or becomes congested. */
  void flush() throws IOException {
    if (congested || !socket.flush(false)) {
      return;
    }
    long pageBytes = memory.bytes();
    if (pageBytes <= HeldMemory.IDLE_STREAM_BYTES) {
      socket.flush(true);
    } else if (memory.slowClients().tryKeepPage(pageBytes)) {
      try {
        socket.flush(true);
      } finally {
        memory.slowClients().releasePage(pageBytes);
      }
    } else {
      congested = true;
    }
  }

  /**
   * Waits until the socket has accepted everything. If the stream still holds much memory, a stall can end it early.
   *
   * @throws SocketTimeoutException if the client has stalled
   */
  void awaitClient() throws IOException {
    try (var _ = memory.slowClients().watch(client, this::reclaimableBytes)) {
      for (byte[] bytes : backlog) {
        socket.write(true, bytes, 0, bytes.length);
      }
      socket.flush(true);
    } catch (IOException e) {
      throw client.isAborted() ? new SocketTimeoutException("the client has stalled while memory is scarce") : e;
    } finally {
      backlog = new ArrayList<>();
      backlogMemory.holdAnyway(0);
      congested = false;
    }
  }

  /** An idle stream's memory does not count, because the limit on the number of streams bounds it. */
  private long reclaimableBytes() {
    long bytes = memory.bytes() + backlogMemory.bytes();
    return bytes <= HeldMemory.IDLE_STREAM_BYTES ? 0 : bytes;
  }

  /** Releases the memory of the backlog. */
  void release() {
    backlogMemory.close();
  }
}
