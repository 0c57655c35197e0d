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

/**
 * The client side of a TLS connection over a blocking or non-blocking socket. One reader and one writer may use it
 * concurrently.
 */
final class TlsChannel implements ByteChannel {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final ByteChannel socket;
  private final SSLEngine engine;
  private final ByteBuffer received;
  private final ByteBuffer decrypted;
  private final ByteBuffer encrypted;
  /** The number of plaintext bytes that the pending encrypted bytes represent. */
  private int covered;

  /**
   * Performs the TLS handshake.
   *
   * @param socket the socket, which must still be in blocking mode
   * @throws SSLException if either side does not trust the other; {@link NotSslRecordException} if the peer does not
   *     use TLS
   */
  TlsChannel(ByteChannel socket, SSLEngine engine) throws IOException {
    this.socket = socket;
    this.engine = engine;
    SSLSession session = engine.getSession();
    received = ByteBuffer.allocateDirect(session.getPacketBufferSize()).flip();
    decrypted = ByteBuffer.allocateDirect(session.getApplicationBufferSize()).flip();
    encrypted = ByteBuffer.allocateDirect(session.getPacketBufferSize()).flip();
    try {
      handshake();
    } catch (SSLException e) {
      throw received.hasRemaining() && received.get(0) == 'H' ? new NotSslRecordException("the peer responded in "
          + "plain HTTP", e) : e;
    }
  }

  private void handshake() throws IOException {
    engine.beginHandshake();
    HandshakeStatus next = engine.getHandshakeStatus();
    while (next != HandshakeStatus.NOT_HANDSHAKING) {
      if (next == HandshakeStatus.NEED_WRAP) {
        encrypt(NOTHING);
        socket.write(encrypted);
      } else if (decrypt() < 0) {
        throw new SSLException("closed by the peer during the handshake");
      }
      next = engine.getHandshakeStatus();
    }
  }

  /** Decrypts one TLS record, or reads the socket if none is complete. Returns less than 1 if no data is available. */
  private int decrypt() throws IOException {
    SSLEngineResult result = engine.unwrap(received, decrypted.clear());
    decrypted.flip();
    runTasks(result);
    if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
      int bytes = socket.read(received.compact());
      received.flip();
      return bytes;
    }
    return result.getStatus() == Status.OK ? 1 : -1;
  }

  private void encrypt(ByteBuffer from) throws IOException {
    SSLEngineResult result = engine.wrap(from, encrypted.clear());
    encrypted.flip();
    covered = result.bytesConsumed();
    runTasks(result);
    if (result.getStatus() != Status.OK) {
      throw new SSLException("cannot write to the TLS connection: " + result.getStatus());
    }
  }

  private void runTasks(SSLEngineResult result) {
    if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
        task.run();
      }
    }
  }

  /** Reads as much as is available into the buffer. With a blocking socket, it waits until the buffer is full. */
  @Override
  public int read(ByteBuffer into) throws IOException {
    int before = into.position();
    while (into.hasRemaining()) {
      if (decrypted.hasRemaining()) {
        int bytes = Math.min(decrypted.remaining(), into.remaining());
        into.put(into.position(), decrypted, decrypted.position(), bytes).position(into.position() + bytes);
        decrypted.position(decrypted.position() + bytes);
      } else {
        int more = decrypt();
        if (more <= 0) {
          return into.position() > before ? into.position() - before : more;
        }
      }
    }
    return into.position() - before;
  }

  /**
   * Encrypts and writes bytes. They count as written only when all of their ciphertext has been sent; until then, the
   * caller must pass the same bytes again.
   */
  @Override
  public int write(ByteBuffer from) throws IOException {
    int before = from.position();
    while (from.hasRemaining()) {
      if (!encrypted.hasRemaining()) {
        encrypt(from.duplicate());
      }
      socket.write(encrypted);
      if (encrypted.hasRemaining()) {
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
