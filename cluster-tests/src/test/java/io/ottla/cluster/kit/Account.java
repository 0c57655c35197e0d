package io.ottla.cluster.kit;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.security.ClientCredentials;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's credentials for both protocols: a user and password, or an API key and its secret.
 *
 * @param trust null if the client connects without TLS
 */
public record Account(String name, String secret, @Nullable Trust trust) {
  /** The client of a cluster without authentication and TLS. */
  public static final Account ANONYMOUS = new Account("", "");

  public Account(String name, String secret) {
    this(name, secret, null);
  }

  public boolean isAnonymous() {
    return name.isEmpty();
  }

  public Map<String, String> httpHeaders() {
    return isAnonymous() ? Map.of() : Map.of("Authorization", ClientCredentials.basic(name, secret));
  }

  public HttpRequest.Builder request(String url) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    httpHeaders().forEach(request::header);
    return request;
  }

  /** Returns a client for the results of {@link #request}. */
  public HttpClient httpClient() {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    return (trust == null ? builder : builder.sslContext(trust.context())).build();
  }

  /** Opens a connection on which the caller must authenticate. */
  public Socket connect(URI server) throws IOException {
    return trust == null ? new Socket(server.getHost(), server.getPort())
        : trust.context().getSocketFactory().createSocket(server.getHost(), server.getPort());
  }

  public HttpTransport transport() {
    return new HttpTransport(
        new ClientCredentials(httpHeaders().get("Authorization"), trust == null ? null : trust.context()));
  }

  public Map<String, String> kafkaSettings() {
    Map<String, String> settings = new HashMap<>();
    if (trust != null) {
      settings.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location",
          trust.certificate().toString()));
    }
    if (!isAnonymous()) {
      settings.putAll(Map.of("security.protocol", trust == null ? "SASL_PLAINTEXT" : "SASL_SSL", "sasl.mechanism",
          "PLAIN", "sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
              .formatted(name, secret)));
    }
    return settings;
  }
}
