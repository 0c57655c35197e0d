package io.ottla.common.stream;

import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** The caller's end of TLS on a socket, which may block or not. One thread at a time reads, and one writes. */
final class TlsChannel implements ByteChannel {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final ByteChannel socket;
  private final SSLEngine engine;
  private final ByteBuffer received;
  private final ByteBuffer opened;
  private final ByteBuffer sealed;
  /** How much of what is to be written the sealed bytes stand for. */
  private int covered;

  /**
   * Shakes hands.
   *
   * @param socket one that blocks as yet
   * @throws SSLException when the peer does not believe this node, or this node the peer; {@link NotSslRecordException}
   *     when it talks no TLS
   */
  TlsChannel(ByteChannel socket, SSLEngine engine) throws IOException {
    this.socket = socket;
    this.engine = engine;
    SSLSession session = engine.getSession();
    received = ByteBuffer.allocateDirect(session.getPacketBufferSize()).flip();
    opened = ByteBuffer.allocateDirect(session.getApplicationBufferSize()).flip();
    sealed = ByteBuffer.allocateDirect(session.getPacketBufferSize()).flip();
    try {
      shakeHands();
    } catch (SSLException e) {
      throw received.hasRemaining() && received.get(0) == 'H' ? new NotSslRecordException("it answers in HTTP", e) : e;
    }
  }

  private void shakeHands() throws IOException {
    engine.beginHandshake();
    HandshakeStatus next = engine.getHandshakeStatus();
    while (next != HandshakeStatus.NOT_HANDSHAKING) {
      if (next == HandshakeStatus.NEED_WRAP) {
        seal(NOTHING);
        socket.write(sealed);
      } else if (open() < 0) {
        throw new SSLException("closed by the peer during the handshake");
      }
      next = engine.getHandshakeStatus();
    }
  }

  /** Opens a record, or takes more from the socket if there is no whole one; less than 1 when nothing more is there. */
  private int open() throws IOException {
    SSLEngineResult result = engine.unwrap(received, opened.clear());
    opened.flip();
    runTasks(result);
    if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
      int bytes = socket.read(received.compact());
      received.flip();
      return bytes;
    }
    return result.getStatus() == Status.OK ? 1 : -1;
  }

  private void seal(ByteBuffer from) throws IOException {
    SSLEngineResult result = engine.wrap(from, sealed.clear());
    sealed.flip();
    covered = result.bytesConsumed();
    runTasks(result);
    if (result.getStatus() != Status.OK) {
      throw new SSLException("the connection takes no more: " + result.getStatus());
    }
  }

  private void runTasks(SSLEngineResult result) {
    if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
        task.run();
      }
    }
  }

  /** Fills the buffer as far as something is there; a socket that blocks is waited for until it is full. */
  @Override
  public int read(ByteBuffer into) throws IOException {
    int before = into.position();
    while (into.hasRemaining()) {
      if (opened.hasRemaining()) {
        int bytes = Math.min(opened.remaining(), into.remaining());
        into.put(into.position(), opened, opened.position(), bytes).position(into.position() + bytes);
        opened.position(opened.position() + bytes);
      } else {
        int more = open();
        if (more <= 0) {
          return into.position() > before ? into.position() - before : more;
        }
      }
    }
    return into.position() - before;
  }

  /**
   * Bytes count as written once all that was made of them is sent. Until then it is to be called again with the same
   * ones.
   */
  @Override
  public int write(ByteBuffer from) throws IOException {
    int before = from.position();
    while (from.hasRemaining()) {
      if (!sealed.hasRemaining()) {
        seal(from.duplicate());
      }
      socket.write(sealed);
      if (sealed.hasRemaining()) {
        break;
      }
      from.position(from.position() + covered);
    }
    return from.position() - before;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
