package io.ottla.cli.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A client's credentials and TLS configuration.
 *
 * @param authorization the value of the {@code Authorization} header, or null for none
 * @param trust the trusted CAs and the client certificate, or null for the JDK's CAs and no certificate
 */
public record ClientCredentials(@Nullable String authorization, @Nullable SSLContext trust) {
  public static final ClientCredentials NONE = new ClientCredentials(null, null);

  /** Returns the HTTP Basic {@code Authorization} value for a user and password, or for an API key and its secret. */
  public static String basic(String user, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a description that does not reveal the credentials. */
  @Override
  public String toString() {
    return authorization == null ? "anonymous" : "logged in";
  }
}
