package io.ottla.common.stream;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.broker.RecoveryEpochHeader;
import io.ottla.formats.security.CallerSession;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one stream connection to a peer, from the HTTP upgrade until it is closed. The event loop's thread
 * reads from the connection, and any thread may write to it.
 */
final class ClientConnection implements FrameWriter.Output, StreamLoop.Connection {
  /** The maximum number of bytes queued for a peer that is not reading. */
  private static final long MAX_WAITING_BYTES = 64L * 1024 * 1024;
  private static final int CONNECT_TIMEOUT_MS = 1_000;
  /** The timeout for opening the connection, including name resolution. */
  private static final int OPEN_TIMEOUT_MS = 10_000;
  /** The TLS handshake timeout, which allows for the slow first handshakes of a process. */
  private static final int HANDSHAKE_TIMEOUT_MS = 3_000;
  /**
   * The lifetime of an authenticated connection. Afterwards, the next request opens a new connection, so this node must
   * prove again that it has a valid secret. The peer allows twice this time.
   */
  static final long SIGNED_LIFE_MS = 300_000;
  /** The maximum number of consecutive reads before other connections are served. */
  private static final int MAX_READS = 8;
  private static final int MAX_RESPONSE_HEAD = 4_096;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}) ");

  private final StreamLoop loop;
  private final NodeCredentials credentials;
  private final String host;
  private final int port;
  private final String peer;
  private final SendQueue queue = new SendQueue(MAX_WAITING_BYTES);
  private final PendingCalls calls;
  private final FrameReader reader;
  private final FrameWriter writer = new FrameWriter(queue, this);
  private volatile @Nullable ByteChannel channel;
  private volatile @Nullable SelectionKey key;
  private volatile long retireMs = Long.MAX_VALUE;
  private volatile BooleanSupplier certificateExpired = () -> false;
  private volatile long openedByMs;

  ClientConnection(StreamLoop loop, NodeCredentials credentials, String host, int port) {
    this.credentials = credentials;
    this.loop = loop;
    this.host = host;
    this.port = port;
    this.peer = host + ":" + port;
    this.openedByMs = loop.nowMs() + OPEN_TIMEOUT_MS;
    this.calls = new PendingCalls(peer, queue, loop.nowMs(), body -> loop.onPush(peer, body));
    this.reader = new FrameReader(calls);
  }

  @Nullable
  CompletableFuture<PeerResponse> call(int kind, Duration timeout, HeldMemory memory, ByteBuffer... body) {
    CompletableFuture<PeerResponse> response = calls.call(kind, loop.nowMs(), timeout.toMillis(), memory, body);
    if (response != null && key != null) {
      // Nothing leaves the queue before the connection is open, so a failure until then means "not sent".
      writer.queued(loop.eventLoop());
    }
    return response;
  }

  void sendOneWay(int kind, ByteBuffer... body) {
    if (calls.sendOneWay(kind, body) && key != null) {
      writer.queued(loop.eventLoop());
    }
  }

  boolean acceptsCalls() {
    return calls.acceptsCalls();
  }

  /** Connects to the peer and performs the HTTP upgrade. This method blocks. */
  void open() {
    try {
      SocketChannel opened = connect();
      SslContext tls = credentials.tlsWith(peer);
      if (tls != null) {
        try {
          openedByMs = loop.nowMs() + HANDSHAKE_TIMEOUT_MS;
          channel = handshake(opened, tls.newEngine(UnpooledByteBufAllocator.DEFAULT, host, port));
        } catch (SSLException e) {
          opened.close();
          if (!credentials.handshakeFailed(peer, e)) {
            throw e;
          }
          opened = connect();
        }
      }
      try {
        upgrade(Objects.requireNonNull(channel));
      } catch (SSLException e) {
        credentials.handshakeFailed(peer, e); // A peer that does not trust the certificate reports that only now.
        throw e;
      }
      openedByMs = Long.MAX_VALUE;
      opened.configureBlocking(false);
      key = loop.register(opened, this);
      writer.flush();
      if (calls.isDrained()) {
        close(null); // close() was called before the channel existed.
      }
    } catch (IOException e) {
      close(e);
    }
  }

  private TlsChannel handshake(SocketChannel opened, SSLEngine engine) throws IOException {
    TlsChannel secured = new TlsChannel(opened, engine);
    certificateExpired = Objects.requireNonNull(credentials.tls()).expiryCheck(Tls.peerChain(engine.getSession()));
    if (certificateExpired.getAsBoolean()) {
      throw Tls.peerExpired();
    }
    return secured;
  }

  private SocketChannel connect() throws IOException {
    SocketChannel opened = SocketChannel.open();
    channel = opened;
    opened.setOption(StandardSocketOptions.TCP_NODELAY, true);
    opened.socket().connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MS);
    return opened;
  }

  private void upgrade(ByteChannel opened) throws IOException {
    CallerSession session = credentials.present() ? beginSession(opened) : null;
    retireMs = session == null ? Long.MAX_VALUE : loop.nowMs() + SIGNED_LIFE_MS;
    String signature = session == null ? "" : header(session.sign("GET", StreamServer.PATH, new byte[0]).text());
    StringBuilder headers = new StringBuilder(signature);
    loop.fence().addHeaders((name, value) -> headers.append(name).append(": ").append(value).append("\r\n"));
    String response = exchange(opened, "GET " + StreamServer.PATH,
        headers + "Connection: Upgrade\r\nUpgrade: " + StreamServer.PROTOCOL + "\r\n");
    if (response.startsWith("HTTP/1.1 401 ")) {
      throw new IOException("the peer requires a secret that this node does not have");
    }
    boolean upgraded = response.startsWith("HTTP/1.1 101 ");
    String theirs = headerOf(response, RecoveryEpochHeader.NAME);
    if ((upgraded || theirs != null)
        && !loop.fence().admits(theirs, headerOf(response, RecoveryEpochHeader.ID_NAME), peer)) {
      throw new IOException("the peer has another recovery epoch than this broker");
    }
    if (!upgraded) {
      // A starting broker has no routes yet.
      throw new IOException("the peer did not upgrade to a stream: " + response.lines().findFirst().orElseThrow());
    }
  }

  /** Performs the session handshake. Returns null if the peer has no secret. */
  private @Nullable CallerSession beginSession(ByteChannel opened) throws IOException {
    CallerSession.Hello hello = credentials.hello();
    String response = exchange(opened, "POST " + NodeCredentials.SESSION_PATH, header(hello.text()));
    return credentials.completeHandshake(hello, peer, status(response), headerOf(response, NodeCredentials.HEADER));
  }

  private static @Nullable String headerOf(String response, String name) {
    return response.lines().filter(line -> line.startsWith(name + ": ")).findFirst()
        .map(line -> line.substring(line.indexOf(' ') + 1)).orElse(null);
  }

  private static int status(String response) throws IOException {
    Matcher line = STATUS.matcher(response);
    if (!line.lookingAt()) {
      throw new IOException("the response is not HTTP, so the peer is not an Ottla node");
    }
    return Integer.parseInt(line.group(1));
  }

  private static String header(String credential) {
    return NodeCredentials.HEADER + ": " + credential + "\r\n";
  }

  /** Sends an HTTP request and returns the status line and headers of the response, which has no body. */
  private String exchange(ByteChannel opened, String request, String headers) throws IOException {
    openedByMs = loop.nowMs() + CONNECT_TIMEOUT_MS;
    ByteBuffer bytes = ByteBuffer.wrap((request + " HTTP/1.1\r\nHost: " + peer + "\r\nContent-Length: 0\r\n" + headers
        + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    while (bytes.hasRemaining()) {
      opened.write(bytes);
    }
    StringBuilder head = new StringBuilder();
    ByteBuffer next = ByteBuffer.allocate(1);
    while (head.indexOf("\r\n\r\n") < 0) {
      if (opened.read(next.clear()) < 0 || head.length() > MAX_RESPONSE_HEAD) {
        throw new EOFException("the peer did not respond to the upgrade request");
      }
      head.append((char) (next.get(0) & 0xff));
    }
    return head.toString();
  }

  @Override
  public boolean read(ByteBuffer buffer) {
    ByteChannel from = channel;
    try {
      for (int reads = 0; from != null && reads < MAX_READS; reads++) {
        int bytes = from.read(buffer.clear());
        if (bytes < 0) {
          throw new EOFException("closed by the peer");
        }
        calls.heard(loop.nowMs());
        reader.read(buffer.flip());
        if (bytes < buffer.capacity()) {
          return false;
        }
      }
      return from != null;
    } catch (IOException e) {
      close(e);
      return false;
    }
  }

  @Override
  public void writable() {
    writer.flush();
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    ByteChannel to = channel;
    SelectionKey registered = key;
    if (to == null || registered == null) {
      throw new ClosedChannelException();
    }
    to.write(bytes);
    if (bytes.hasRemaining()) {
      try {
        registered.interestOpsOr(SelectionKey.OP_WRITE);
      } catch (CancelledKeyException e) {
        throw new IOException("the connection was closed concurrently", e);
      }
      registered.selector().wakeup();
    }
  }

  @Override
  public void failed(IOException reason) {
    close(reason);
  }

  @Override
  public boolean expire(long nowMs, long idleSinceMs) {
    if (nowMs > openedByMs) {
      close(new SocketTimeoutException("the peer did not respond to the upgrade request in time"));
      return true;
    }
    if (key == null) {
      calls.heard(nowMs); // The connection is still being opened, which has a separate timeout.
    }
    calls.expire(nowMs);
    calls.closeIfIdleSince(idleSinceMs);
    if (nowMs > retireMs || certificateExpired.getAsBoolean()) {
      calls.retire();
    }
    if (calls.isDrained()) {
      close(null);
      return true;
    }
    return false;
  }

  @Override
  public void close(@Nullable Throwable cause) {
    calls.close(cause);
    ByteChannel open = channel;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      // The connection is closed in any case.
    }
  }
}
