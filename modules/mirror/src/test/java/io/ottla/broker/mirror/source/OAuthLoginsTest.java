package io.ottla.broker.mirror.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OAuthLoginsTest {
  private static final String CREDENTIALS = """
      sasl.oauthbearer.client.credentials.client.id=mirror
      sasl.oauthbearer.client.credentials.client.secret=hunter2
      """;
  private static final String TOKEN =
      encode("{\"alg\":\"RS256\"}") + "." + encode("{\"sub\":\"mirror\",\"iat\":1,\"exp\":99999999999}") + ".c2ln";

  private final FakeBroker broker = new FakeBroker();
  private final HttpServer endpoint;
  @TempDir
  private Path directory = Path.of(".");

  OAuthLoginsTest() throws IOException {
    endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  @BeforeEach
  void start() {
    respond("/token", 200, "{\"access_token\":\"" + TOKEN + "\"}");
    respond("/denied", 401, "{\"error\":\"invalid_client\",\"error_description\":\"hunter2 is wrong\"}");
    respond("/opaque", 200, "{\"access_token\":\"hunter2\"}");
    endpoint.start();
    broker.on(ApiKeys.SASL_HANDSHAKE, _ -> new SaslHandshakeResponseData().setMechanisms(List.of("OAUTHBEARER")));
    broker.on(ApiKeys.SASL_AUTHENTICATE, _ -> new SaslAuthenticateResponseData());
  }

  @AfterEach
  void stop() throws IOException {
    endpoint.stop(0);
    broker.close();
  }

  @Test
  void aSourceReceivesTheTokenForAClientSecret() throws IOException {
    connect("/token", CREDENTIALS);

    assertThat(broker.requests(SaslAuthenticateRequest.class)).singleElement()
        .matches(request -> new String(request.data().authBytes(), UTF_8).contains("Bearer " + TOKEN));
    assertThat(System.getProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls").split(",")).contains(url("/token"))
        .allMatch(allowed -> allowed.startsWith("http://" + broker.address().host()));
  }

  @Test
  void anAssertionFileIsRelativeToTheSourceFile() throws IOException {
    Files.writeString(directory.resolve("assertion.jwt"), TOKEN);
    connect("/token", """
        sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever
        sasl.oauthbearer.assertion.file=assertion.jwt
        """);

    assertThat(broker.requests(SaslAuthenticateRequest.class)).hasSize(1);
  }

  @Test
  void aFailureNamesItsCauseAndNoSecret() {
    failure("/denied", CREDENTIALS).hasMessageContaining("status 401");
    failure("/opaque", CREDENTIALS).hasMessageContaining("valid JWT");
    failure("/token", "").hasMessageContaining("client.id");
    failure("/token", CREDENTIALS + "sasl.login.callback.handler.class=com.example.Handler")
        .hasMessageContaining("com.example.Handler could not be found");
    failure("/token", CREDENTIALS + "sasl.jaas.config=a required b=\"hun\"hunter2\";").hasMessageContaining("quotes");
    endpoint.createContext("/silent", _ -> {});
    failure("/silent", CREDENTIALS + "sasl.login.read.timeout.ms=1").hasMessageContaining("SocketTimeoutException");
  }

  private AbstractThrowableAssert<?, ?> failure(String path, String settings) {
    return assertThatThrownBy(() -> connect(path, settings)).isInstanceOf(OttlaException.class)
        .hasMessageNotContaining("hunter2").hasNoCause();
  }

  private void connect(String path, String settings) throws IOException {
    Files.writeString(directory.resolve("old.properties"), """
        bootstrap.servers=%s:%d
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=OAUTHBEARER
        sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
        sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
        sasl.login.retry.backoff.max.ms=100
        sasl.oauthbearer.token.endpoint.url=%s
        """.formatted(broker.address().host(), broker.address().port(), url(path)) + settings);
    try (Source source = Source.open(new SourceFiles(directory).read("old"), null,
        new SourceContext(() -> "local", _ -> false, new MemoryBudget(32 * 1024 * 1024)))) {
      assertThat(source.metadata(List.of()).clusterId()).isEqualTo("source");
    }
  }

  private String url(String path) {
    return "http://" + broker.address().host() + ":" + endpoint.getAddress().getPort() + path;
  }

  private void respond(String path, int status, String body) {
    endpoint.createContext(path, exchange -> {
      try (exchange) {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
      }
    });
  }

  private static String encode(String json) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
  }
}
