package io.ottla.common.stream;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.ReplicaCalls;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.http.MediaType;
import reactor.netty.resources.LoopResources;

/**
 * The same calls as HTTP requests, for brokers from before the stream: an upgrade restarts one broker at a time, and
 * meanwhile old and new ones replicate from each other. Any thread.
 */
final class HttpCalls implements AutoCloseable {
  private static final MediaType FRAME = MediaType.parseMediaType(BinaryFrame.MEDIA_TYPE);
  /** A call holds its connection until it is answered, so each kind has connections of its own. */
  private static final int CONNECTIONS = 256;

  private final LoopResources loops = PeerClient.loops("http-calls", 1);
  private final Map<String, PeerClient> clients = new ConcurrentHashMap<>();
  private final NodeCredentials credentials;

  HttpCalls(NodeCredentials credentials) {
    this.credentials = credentials;
  }

  /** Calls a peer; completes as {@link StreamClient#call} does. */
  CompletableFuture<PeerResponse> call(String host, int port, int kind, Duration timeout, HeldMemory memory,
      ByteBuffer... body) {
    String path = ReplicaCalls.httpPath(kind);
    PeerClient client = clients.computeIfAbsent(host + ":" + port + path,
        key -> new PeerClient("http-calls-" + kind, host, port, CONNECTIONS, loops, NodeFaults.OFF, credentials));
    return client.post(path, kind == ReplicaCalls.APPEND ? FRAME : MediaType.APPLICATION_JSON, joined(body), timeout,
        memory);
  }

  private static byte[] joined(ByteBuffer... body) {
    ByteBuffer whole = ByteBuffer.allocate(Arrays.stream(body).mapToInt(ByteBuffer::remaining).sum());
    for (ByteBuffer part : body) {
      whole.put(part.duplicate());
    }
    return whole.array();
  }

  @Override
  public void close() {
    clients.values().forEach(PeerClient::close);
    loops.dispose();
  }

  /** Serves a call that came as an HTTP request; the request's thread waits for the answer. */
  static void serve(StreamServer.Route route, MemoryBudget budget, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    try (HeldMemory memory = budget.open(route.use())) {
      byte[] body;
      if (route.use() == MemoryUse.REPLICATION) {
        body = InternalExchange.body(request, route.maxBytes());
        memory.holdAnyway(body.length);
      } else {
        memory.hold(MemoryBudget.REQUEST_BYTES);
        body = InternalExchange.body(request, route.maxBytes(), memory);
      }
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      route.serve(new ServedCall(InternalExchange.certified(request),
          (kind, done, parts) -> answer.complete(new Answer(kind, List.of(parts))), () -> {}), body, memory);
      answer.join().write(response);
    }
  }

  private record Answer(int kind, List<ByteBuffer> body) {
    void write(HttpServletResponse response) throws IOException {
      response.setStatus(kind == PendingCalls.DONE ? HttpServletResponse.SC_OK
          : HttpServletResponse.SC_SERVICE_UNAVAILABLE);
      response.setContentLengthLong(body.stream().mapToLong(ByteBuffer::remaining).sum());
      WritableByteChannel out = Channels.newChannel(response.getOutputStream());
      for (ByteBuffer part : body) {
        out.write(part.duplicate());
      }
    }
  }
}
