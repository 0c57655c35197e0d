package io.ottla.broker.kafka;

import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Credentials;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.SlowClients;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle and the deadlines of one client connection, which uses blocking I/O on virtual threads. Other threads
 * end a connection by closing its socket. They never interrupt it, because an interrupt would close the log file that a
 * handler is reading. Thread-safe.
 */
final class KafkaConnection implements SlowClients.Connection {
  static final ThreadFactory THREADS =
      Thread.ofVirtual().name("kafka-connection").inheritInheritableThreadLocals(false).factory();
  static final long HANDSHAKE_TIMEOUT_MS = 10_000;
  static final long AUTHENTICATION_TIMEOUT_MS = 30_000;
  static final long READ_TIMEOUT_MS = 30_000;
  /** Longer than the read timeout, because a consumer may read a response only at its next poll. */
  static final long WRITE_TIMEOUT_MS = 120_000;
  /** How long a client may take to read its last responses after the broker has closed its side of the connection. */
  static final long LINGER_MS = 10_000;
  /** A shorter limit for a short producer expiry would disconnect active clients. */
  private static final long MIN_IDLE_MS = 10_000;

  private final KafkaServices services;
  private final KafkaListener listener;
  private final Socket socket;
  private final KafkaClient client;
  private final ConnectionState state;
  private final long acceptedMs;
  private final Transfer reading;
  private final Transfer writing;
  private final AtomicInteger requestsInProgress = new AtomicInteger();
  private final AtomicReference<@Nullable CloseReason> closeReason = new AtomicReference<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable ResponseQueue responses;
  private volatile long lastActiveMs;
  /** False for a TCP health check, which may keep its connection open until a deadline passes. */
  private volatile boolean hasReceivedData;

  KafkaConnection(KafkaServices services, KafkaListener listener, Socket socket) {
    this.services = services;
    this.listener = listener;
    this.socket = socket;
    this.client = new KafkaClient(services, listener, socket.getInetAddress().getHostAddress());
    this.state = client.connectionState();
    this.acceptedMs = services.clock().millis();
    this.lastActiveMs = acceptedMs;
    this.reading = new Transfer(services.clock(), READ_TIMEOUT_MS);
    this.writing = new Transfer(services.clock(), WRITE_TIMEOUT_MS);
  }

  /** Reads requests until the connection ends, and returns when all of them have completed. */
  void serve() {
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      Socket stream = listener.tls() == null ? socket : handshake();
      read(stream);
      if (stream instanceof SSLSocket) {
        writing.start();
        // Sends the close_notify alert, without which OpenSSL reports an error.
        stream.shutdownOutput();
      }
    } catch (IOException | RuntimeException e) {
      record(e);
    } finally {
      closeSocket();
      client.close();
    }
  }

  private SSLSocket handshake() throws IOException {
    int firstByte = socket.getInputStream().read();
    if (firstByte < 0) {
      throw new EOFException();
    }
    hasReceivedData = true;
    try {
      SSLSocket secured = listener.handshake(socket, new byte[] {(byte) firstByte});
      client.setCertificate(
          Credentials.Certificate.of(Tls.peerChain(secured.getSession()),
              Objects.requireNonNull(listener.tls())::expiresMs));
      return secured;
    } catch (SSLException e) {
      // An I/O error as the cause means that the client has disconnected.
      throw e.getCause() instanceof IOException disconnect && !(disconnect instanceof SSLException)
          ? disconnect
          : CloseReason.TLS_HANDSHAKE.because("the TLS handshake failed: " + e.getMessage() + "; this listener uses "
              + listener.security().protocol());
    }
  }

  private void read(Socket stream) throws IOException {
    ReadAheadInput input = new ReadAheadInput(stream.getInputStream(), socket::setSoTimeout, this::pause,
        services.readAheadMemory(), services.clock());
    FrameReader in = new FrameReader(input, reading);
    FrameWriter out =
        new FrameWriter(stream.getOutputStream(), stream instanceof SSLSocket ? null : socket.getChannel(), writing);
    ResponseQueue queue = new ResponseQueue(out, task -> THREADS.newThread(task).start(), this::close, this::completed);
    responses = queue;
    try (var _ = services.memory().slowClients().watch(this, queue::heldBytes)) {
      readRequests(stream, input, in, out, queue);
    }
  }

  private void readRequests(Socket stream, ReadAheadInput input, FrameReader in, FrameWriter out, ResponseQueue queue) {
    RequestReader requests =
        new RequestReader(services, client, new RequestReader.Channel(in, out, queue, this::pause, input));
    try (input) {
      while (closed.getCount() > 0) {
        int size = in.readSize();
        hasReceivedData = true;
        requestsInProgress.incrementAndGet();
        if (state.closesAfterResponses() || !process(requests, size)) {
          completed();
          input.close();
          // Closing a socket with unread data resets the connection, and the client would lose the last responses.
          stream.getInputStream().transferTo(OutputStream.nullOutputStream());
          break;
        }
      }
    } catch (IOException | RuntimeException e) {
      record(e);
    }
    state.onClientGone();
    reading.finish();
    queue.drain();
  }

  /** Returns false if the request was dropped, so that the connection must close after the earlier responses. */
  private boolean process(RequestReader requests, int size) throws IOException {
    if (state.isStopping()) {
      throw CloseReason.STOPPING.because("the broker is stopping");
    }
    try {
      if (!requests.process(size)) {
        completed();
      }
      return true;
    } catch (CloseException e) {
      if (e.reason() != CloseReason.PRODUCE_EXPIRED) {
        throw e;
      }
      record(e);
      state.closeAfterResponses();
      return false;
    }
  }

  private void completed() {
    lastActiveMs = services.clock().millis();
    if (requestsInProgress.decrementAndGet() == 0 && state.closesAfterResponses()) {
      closeOutput();
    }
  }

  /** Makes the client close the connection once it has read all responses. Does not block. */
  private void closeOutput() {
    record(CloseReason.PRODUCE_ORDER.because("after a temporary rejection, the broker could not tell the producer's "
        + "retries from its later batches, which must not overtake them"));
    try {
      socket.shutdownOutput();
    } catch (IOException e) {
      // The output or the whole socket is already closed.
    }
  }

  private void pause(long ms) throws IOException {
    try {
      if (closed.await(ms, TimeUnit.MILLISECONDS)) {
        throw new IOException("the connection is closed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the connection's thread was interrupted", e);
    }
  }

  /** Closes the connection if a deadline has passed or its credentials are no longer valid. Does not block. */
  void checkDeadlines(long nowMs, boolean memoryIsScarce) {
    Authentication authentication = client.sasl().authentication();
    if (listener.tls() != null && responses == null && nowMs - acceptedMs > HANDSHAKE_TIMEOUT_MS) {
      close(CloseReason.TLS_HANDSHAKE.because("the TLS handshake took more than " + HANDSHAKE_TIMEOUT_MS + " ms"));
    } else if (authentication == null && !listener.security().anonymous() && !client.isCountedByCertificate()
        && nowMs - acceptedMs > AUTHENTICATION_TIMEOUT_MS) {
      close(CloseReason.NOT_AUTHENTICATED
          .because("the client did not authenticate within " + AUTHENTICATION_TIMEOUT_MS + " ms"));
    } else if (authentication != null && !authentication.stillValid().getAsBoolean() && !isChangingCredentials()) {
      close(CloseReason.CREDENTIALS_INVALID.because("the credentials have expired or were revoked"));
    } else if (reading.isStalled(nowMs, memoryIsScarce)) {
      close(CloseReason.TOO_SLOW.because("the client did not send the rest of a request in time"));
    } else if (writing.isStalled(nowMs, false)) {
      abort();
    } else if (requestsInProgress.get() == 0) {
      state.onIdleCheck();
      if (nowMs - lastActiveMs > maxIdleMs()) {
        close(CloseReason.IDLE.because("the connection was idle"));
      }
    }
  }

  /**
   * kafkajs, which sends no library name, repeats a request on a stalled connection, so its retry does not prove that
   * a batch is recent. The connection must close before a partition forgets the batches that are delayed on it.
   */
  private long maxIdleMs() {
    if (state.closesAfterResponses()) {
      return LINGER_MS;
    }
    return state.hasLibraryName() ? services.maxIdleMs()
        : Math.min(services.maxIdleMs(), Math.max(services.producerExpiryMs() / 2, MIN_IDLE_MS));
  }

  @Override
  public boolean isWriting() {
    return writing.isActive();
  }

  @Override
  public long progress() {
    return writing.progressMs();
  }

  @Override
  public void abort() {
    close(CloseReason.TOO_SLOW.because("the client did not read a response in time"));
  }

  boolean isAuthenticated() {
    return client.sasl().authentication() != null;
  }

  private boolean isChangingCredentials() {
    ResponseQueue queue = responses;
    return queue != null && queue.isChangingCredentials();
  }

  /** Stops reading requests, and closes the connection if none is in progress. May be called repeatedly. */
  void stop() {
    state.stop();
    if (requestsInProgress.get() == 0) {
      close(CloseReason.STOPPING.because("the broker is stopping"));
    }
  }

  /** Closes the connection without sending the outstanding responses. Does not block. */
  void close(Exception cause) {
    record(cause);
    closeSocket();
  }

  /** Counts and logs the first cause that ends the connection. */
  private void record(Exception cause) {
    CloseReason reason = switch (cause) {
      case CloseException e -> e.reason();
      case IOException _ -> CloseReason.CLIENT;
      default -> CloseReason.INTERNAL_ERROR;
    };
    if (closeReason.compareAndSet(null, reason)) {
      services.metrics().closed(reason).increment();
      boolean isHealthCheck =
          !hasReceivedData && (reason == CloseReason.TLS_HANDSHAKE || reason == CloseReason.NOT_AUTHENTICATED);
      if (!isHealthCheck) {
        services.log().closed(reason, client.listenerName(), client.host(), String.valueOf(cause.getMessage()),
            reason == CloseReason.INTERNAL_ERROR ? cause : null);
      }
    }
  }

  /** Closes the TCP socket. Closing the TLS socket on top of it could block behind a write. */
  private void closeSocket() {
    closed.countDown();
    state.onClientGone();
    try {
      socket.close();
    } catch (IOException e) {
      // The descriptor is released in any case.
    }
    ResponseQueue queue = responses;
    if (queue != null) {
      queue.abort();
    }
  }
}
