package io.ottla.broker.mirror.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.config.HostAndPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;

/** A stub of a Kafka broker on a loopback port. It leads both partitions of one topic, and records its requests. */
final class FakeBroker implements AutoCloseable {
  static final String TOPIC = "orders";
  static final Uuid TOPIC_ID = new Uuid(7, 8);
  static final int LEADER_EPOCH = 50;
  static final String PASSWORD = "right-secret";
  private static final int MAX_REQUEST_BYTES = 1024 * 1024;

  private final ServerSocket server;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final List<AbstractRequest> requests = new CopyOnWriteArrayList<>();
  private final Map<ApiKeys, Integer> newestVersions = new ConcurrentHashMap<>();
  private final Map<ApiKeys, Responder> responders = new ConcurrentHashMap<>();
  private volatile String clusterId = "source";
  private volatile HostAndPort advertised;

  private interface Responder {
    byte[] respond(RequestHeader header, AbstractRequest request) throws IOException;
  }

  FakeBroker() {
    try {
      server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    advertised = new HostAndPort(server.getInetAddress().getHostAddress(), server.getLocalPort());
    on(ApiKeys.API_VERSIONS, _ -> versions());
    on(ApiKeys.METADATA, request -> metadata((MetadataRequest) request));
    on(ApiKeys.SASL_HANDSHAKE, _ -> new SaslHandshakeResponseData().setMechanisms(List.of("PLAIN")));
    on(ApiKeys.SASL_AUTHENTICATE, request -> authenticate((SaslAuthenticateRequest) request));
    Thread.ofPlatform().daemon().start(this::accept);
  }

  HostAndPort address() {
    return new HostAndPort(server.getInetAddress().getHostAddress(), server.getLocalPort());
  }

  void behaveAsKafka21() {
    newestVersions.putAll(Map.of(ApiKeys.API_VERSIONS, 2, ApiKeys.METADATA, 7, ApiKeys.FETCH, 10, ApiKeys.LIST_OFFSETS,
        4, ApiKeys.LIST_GROUPS, 2, ApiKeys.OFFSET_FETCH, 5, ApiKeys.DESCRIBE_CONFIGS, 2, ApiKeys.DESCRIBE_ACLS, 1,
        ApiKeys.SASL_HANDSHAKE, 1, ApiKeys.SASL_AUTHENTICATE, 0));
  }

  /** @param newestVersion -1 if the broker lacks the request */
  void limit(ApiKeys api, int newestVersion) {
    newestVersions.put(api, newestVersion);
  }

  void setClusterId(String id) {
    clusterId = id;
  }

  void advertise(HostAndPort address) {
    advertised = address;
  }

  void on(ApiKeys api, Function<AbstractRequest, ApiMessage> handler) {
    responders.put(api, (header, request) -> frame(header, handler.apply(request), header.apiVersion()));
  }

  /** Responds with these bytes, without adding a size or a header. */
  void sendRaw(ApiKeys api, byte[] bytes) {
    responders.put(api, (_, _) -> bytes);
  }

  /** Never responds. The result completes when the first such request has arrived. */
  CompletableFuture<Boolean> ignore(ApiKeys api) {
    CompletableFuture<Boolean> arrived = new CompletableFuture<>();
    responders.put(api, (_, _) -> {
      arrived.complete(true);
      return new byte[0];
    });
    return arrived;
  }

  /** Writes to the newest connection, without a request. */
  void push(byte[] bytes) throws IOException {
    sockets.getLast().getOutputStream().write(bytes);
  }

  void disconnectOn(ApiKeys api) {
    responders.put(api, (_, _) -> {
      throw new IOException("The test closes the connection.");
    });
  }

  /** Closes the connection at the next such request, and serves the later ones as before. */
  void disconnectOnceOn(ApiKeys api) {
    Responder usual = Objects.requireNonNull(responders.get(api));
    responders.put(api, (_, _) -> {
      responders.put(api, usual);
      throw new IOException("The test closes the connection.");
    });
  }

  List<AbstractRequest> requests() {
    return List.copyOf(requests);
  }

  <T extends AbstractRequest> List<T> requests(Class<T> type) {
    return requests.stream().filter(type::isInstance).map(type::cast).toList();
  }

  int connections() {
    return sockets.size();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        sockets.add(socket);
        Thread.ofPlatform().daemon().start(() -> serve(socket));
      }
    } catch (IOException e) {
      // The test has closed the broker.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (int size = in.readInt(); size <= MAX_REQUEST_BYTES; size = in.readInt()) {
        socket.getOutputStream().write(respond(ByteBuffer.wrap(in.readNBytes(size))));
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  private byte[] respond(ByteBuffer bytes) throws IOException {
    RequestHeader header = RequestHeader.parse(bytes);
    if (header.apiKey() == ApiKeys.API_VERSIONS && header.apiVersion() > newestVersion(ApiKeys.API_VERSIONS)) {
      // Before Kafka 2.4, this response lists no versions.
      return frame(header, new ApiVersionsResponseData().setErrorCode(Errors.UNSUPPORTED_VERSION.code()), (short) 0);
    }
    AbstractRequest request =
        AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), new ByteBufferAccessor(bytes)).request;
    requests.add(request);
    return Objects.requireNonNull(responders.get(header.apiKey())).respond(header, request);
  }

  private static byte[] frame(RequestHeader request, ApiMessage body, short version) {
    ResponseHeader header = request.toResponseHeader();
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    return ByteBuffer.allocate(Integer.BYTES + bytes.remaining()).putInt(bytes.remaining()).put(bytes).array();
  }

  private short newestVersion(ApiKeys api) {
    return newestVersions.getOrDefault(api, (int) api.latestVersion()).shortValue();
  }

  private ApiVersionsResponseData versions() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    ApiKeys.clientApis().stream().filter(api -> newestVersion(api) >= 0).forEach(api -> response.apiKeys()
        .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(newestVersion(api))));
    return response;
  }

  private MetadataResponseData metadata(MetadataRequest request) {
    MetadataResponseData response = new MetadataResponseData().setClusterId(clusterId);
    response.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(1).setHost(advertised.host())
        .setPort(advertised.port()));
    for (String name : request.isAllTopics() ? List.of(TOPIC) : request.topics()) {
      MetadataResponseData.MetadataResponseTopic topic = new MetadataResponseData.MetadataResponseTopic().setName(name);
      if (name.equals(TOPIC)) {
        topic.setTopicId(TOPIC_ID).setPartitions(IntStream.range(0, 2)
            .mapToObj(number -> new MetadataResponseData.MetadataResponsePartition().setPartitionIndex(number)
                .setLeaderId(1).setLeaderEpoch(LEADER_EPOCH))
            .toList());
      } else {
        topic.setErrorCode(
            (name.equals("denied") ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.UNKNOWN_TOPIC_OR_PARTITION).code());
      }
      response.topics().add(topic);
    }
    return response;
  }

  /** A rejection repeats the credentials, as a careless broker might. */
  private static SaslAuthenticateResponseData authenticate(SaslAuthenticateRequest request) {
    String token = new String(request.data().authBytes(), UTF_8);
    return token.endsWith("\0" + PASSWORD) ? new SaslAuthenticateResponseData()
        : new SaslAuthenticateResponseData().setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
            .setErrorMessage("Invalid credentials " + token);
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
