package io.ottla.broker.kafka;

import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one connection, one at a time. */
final class KafkaConnection implements KafkaSession, ClientTransport, UserLimits.Connection {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
  private final Socket socket;
  private final Map<Class<?>, Object> state = new ConcurrentHashMap<>();

  KafkaConnection(Socket socket) {
    this.socket = socket;
  }

  void serve(String listener, ApiTable apis, Authenticator authenticator, Admission admission, MemoryBudget memory) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var authentication = authenticator.authenticate(null, socket.getInetAddress().getHostAddress(), this);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (int size = in.readInt(); size >= 8 && size <= 32 << 20; size = in.readInt()) {
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(size));
        if (frame.getShort(0) == ApiKeys.API_VERSIONS.id) {
          boolean known = frame.getShort(2) <= ApiTable.API_VERSIONS_MAX;
          write(new ResponseHeader(frame.getInt(4), (short) 0),
              apis.response(known ? Errors.NONE : Errors.UNSUPPORTED_VERSION), known ? frame.getShort(2) : 0);
          continue;
        }
        RequestHeader header = RequestHeader.parse(frame);
        short version = header.apiVersion();
        KafkaApi api = Objects.requireNonNull(apis.find(header.apiKey(), version), header::toString);
        AbstractRequest request =
            AbstractRequest.parseRequest(api.key(), version, new ByteBufferAccessor(frame)).request;
        RequestContext context = admission.admit(authentication, listener, this);
        try (RequestUsage _ = context.usage();
            HeldMemory held = memory.open(api.key() == ApiKeys.FETCH ? MemoryUse.READ : MemoryUse.PRODUCE)) {
          AbstractResponse response;
          try {
            response =
                api.handler().apply(new KafkaCall(context, version, header.clientId(), held, this), request).join();
          } catch (RuntimeException e) {
            LOG.error("event=kafka_request_failed api={}", api.key().name, e);
            response = request.getErrorResponse(e);
          }
          if (!(request instanceof ProduceRequest produce && produce.acks() == 0)) {
            write(header.toResponseHeader(), response, version);
          } else if (response == null || response.errorCounts().keySet().stream().anyMatch(e -> e != Errors.NONE)) {
            return;
          }
        }
      }
    } catch (IOException e) {
      LOG.debug("event=kafka_connection_closed", e);
    } catch (RuntimeException e) {
      LOG.warn("event=kafka_connection_failed", e);
    }
  }

  private void write(ResponseHeader header, AbstractResponse response, short version) throws IOException {
    ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), response.data(), version);
    socket.getOutputStream()
        .write(ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array());
  }

  @Override
  public <T> T state(Class<T> type, Supplier<T> factory) {
    return type.cast(state.computeIfAbsent(type, _ -> factory.get()));
  }

  @Override
  public CompletableFuture<Void> disconnected() {
    return new CompletableFuture<>();
  }

  @Override
  public boolean isOpen() {
    return !socket.isClosed();
  }

  @Override
  public UserLimits.Connection connection() {
    return this;
  }

  @Override
  public boolean isClientGone() {
    return socket.isClosed();
  }

  @Override
  public long requestBytes() {
    return 0;
  }

  @Override
  public long responseBytes() {
    return 0;
  }
}
