package io.ottla.cli.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A client's credentials and TLS configuration.
 *
 * @param authorization value of the header of that name, or null
 * @param trust the trusted CAs and the client certificate, or null for the JDK's CAs and no certificate
 */
public record Login(@Nullable String authorization, @Nullable SSLContext trust) {
  /** An anonymous client. */
  public static final Login NONE = new Login(null, null);

  /** The header for a user with a password, or an API key with its secret. */
  public static String basic(String user, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  /** Without the credentials. */
  @Override
  public String toString() {
    return authorization == null ? "anonymous" : "logged in";
  }
}
