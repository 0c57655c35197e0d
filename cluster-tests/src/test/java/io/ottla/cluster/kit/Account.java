package io.ottla.cluster.kit;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.security.ClientCredentials;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;

/** A client's credentials for both protocols: a user and password, or an API key and its secret. */
public record Account(String name, String secret) {
  /** The client of a cluster without authentication. */
  public static final Account ANONYMOUS = new Account("", "");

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

  public HttpTransport transport() {
    return new HttpTransport(new ClientCredentials(httpHeaders().get("Authorization"), null));
  }

  public Map<String, String> kafkaSettings() {
    return isAnonymous() ? Map.of()
        : Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                .formatted(name, secret));
  }
}
