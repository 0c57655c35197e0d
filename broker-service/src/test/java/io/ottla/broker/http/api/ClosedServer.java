package io.ottla.broker.http.api;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.broker.group.MemberOwner;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.formats.security.PasswordVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.springframework.boot.web.server.servlet.context.ServletWebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The client API of a broker with TLS, logins and access control lists, above a {@link FakeCluster} with the topics
 * {@code a-1}, {@code a-2}, {@code b1}. Admin may do everything; alice reads and writes topics that begin with
 * {@code a-}, in group {@code ga}; bob reads {@code b1}.
 */
final class ClosedServer implements AutoCloseable {
  static final String PASSWORD = "correct horse";
  static final String VERIFIER = PasswordVerifier.of(PASSWORD, new SecureRandom());

  final FakeCluster cluster;
  private final ConfigurableApplicationContext context;
  final TestCertificate certificate;
  private final HttpClient client;

  ClosedServer(Map<String, String> more, String... arguments) throws Exception {
    certificate = TestCertificate.of("broker");
    Path directory = Files.createTempDirectory("tls");
    certificate.writeTo(directory);
    Map<String, String> settings = new HashMap<>(Map.of("ssl.bundle.client", "web", "authentication.mechanisms",
        "basic", "authorizer", "acl", "super.users", "User:admin"));
    settings.putAll(more);
    cluster =
        new FakeCluster(MemberOwner.readAuthorizer(new AclEnforcer(ApiServer.config(settings).security(), _ -> {})));
    reset();
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--spring.ssl.bundle.pem.web.keystore.certificate=" + directory.resolve("tls.crt"));
    all.add("--spring.ssl.bundle.pem.web.keystore.private-key=" + directory.resolve("tls.key"));
    context = ApiServer.run(cluster, settings, all.toArray(String[]::new));
    client = client(InetAddress.ofLiteral("127.0.0.1"));
  }

  /** Everything as it was at the start. */
  void reset() {
    cluster.reset();
    List<MetadataRecord> records = new ArrayList<>();
    PartitionState led = cluster.image().topic("orders").orElseThrow().partitions().getFirst();
    for (String name : List.of("a-1", "a-2", "b1")) {
      UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
      records.add(new MetadataRecord.TopicRecord(id, name));
      records.add(new MetadataRecord.PartitionRecord(id, 0, led));
    }
    for (String name : List.of("admin", "alice", "bob")) {
      records.add(new MetadataRecord.UserRecord(new User(name, VERIFIER, true)));
    }
    for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE)) {
      records.add(new MetadataRecord.AclRecord(new Acl(ResourceType.TOPIC, "a-", PatternType.PREFIXED, "User:alice",
          Acl.ANY, operation, Permission.ALLOW)));
    }
    records.add(allow("alice", AclOperation.READ, ResourceType.GROUP, "ga"));
    records.add(allow("bob", AclOperation.READ, ResourceType.TOPIC, "b1"));
    cluster.change(records);
  }

  static MetadataRecord allow(String user, AclOperation operation, ResourceType type, String name) {
    return new MetadataRecord.AclRecord(acl(user, operation, type, name, Permission.ALLOW));
  }

  static MetadataRecord deny(String user, AclOperation operation, ResourceType type, String name) {
    return new MetadataRecord.AclRecord(acl(user, operation, type, name, Permission.DENY));
  }

  static Acl acl(String user, AclOperation operation, ResourceType type, String name, Permission permission) {
    return new Acl(type, name, PatternType.LITERAL, "User:" + user, Acl.ANY, operation, permission);
  }

  /** Of a client at another address of this host. */
  HttpClient client(InetAddress source) throws Exception {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(certificate.trusted())
        .localAddress(source).build();
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  URI uri(String path) {
    int port = Objects.requireNonNull(((ServletWebServerApplicationContext) context).getWebServer()).getPort();
    return URI.create("https://127.0.0.1:" + port + path);
  }

  /** On the port for operators. */
  URI managementUri(String path) {
    return URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.management.port") + path);
  }

  static String basic(String user, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return client.send(request, HttpResponse.BodyHandlers.ofString());
  }

  /** As a user with the usual password, or as nobody. */
  HttpRequest.Builder as(String user, String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(path));
    return user.isEmpty() ? request : request.header("Authorization", basic(user, PASSWORD));
  }

  HttpResponse<String> get(String user, String path) throws IOException, InterruptedException {
    return send(as(user, path).build());
  }

  HttpResponse<String> send(String user, String method, String path, String type, String body)
      throws IOException, InterruptedException {
    return send(as(user, path).header("Content-Type", type).method(method, HttpRequest.BodyPublishers.ofString(body))
        .build());
  }

  HttpResponse<String> produce(String user, String topic) throws IOException, InterruptedException {
    return send(user, "POST", "/topics/" + topic, "application/vnd.kafka.json.v2+json",
        "{\"records\":[{\"value\":1}]}");
  }

  /** Sends these bytes, and reads until the server closes the connection. */
  String raw(String requests) throws Exception {
    URI at = uri("/");
    try (Socket socket = certificate.trusted().getSocketFactory().createSocket(at.getHost(), at.getPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    context.close();
  }
}
