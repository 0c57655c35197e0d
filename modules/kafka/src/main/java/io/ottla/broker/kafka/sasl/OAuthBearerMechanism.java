package io.ottla.broker.kafka.sasl;

import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Credentials;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SASL OAUTHBEARER (RFC 7628). Extensions are ignored. The server reports a rejected token in a challenge, and the
 * attempt fails when the client has acknowledged that challenge.
 */
record OAuthBearerMechanism(Authenticator authenticator) implements SaslMechanism {
  private static final Pattern HEADER = Pattern.compile("[ny],(?:a=([^,\\x01]*+))?,(?=\\x01)");
  private static final Pattern TOKEN = Pattern.compile("\\x01auth=(?i:bearer) ++([^\\x01]++)\\x01");
  private static final String INVALID_TOKEN = "{\"status\":\"invalid_token\"}";

  @Override
  public String name() {
    return "OAUTHBEARER";
  }

  @Override
  public Attempt start(String host, Object connection) {
    return new Attempt() {
      private @Nullable OttlaException rejection;

      @Override
      public Step evaluate(byte[] message) {
        if (rejection != null) {
          throw rejection;
        }
        try {
          return Step.success(new byte[0], authenticate(new String(message, StandardCharsets.UTF_8), host, connection));
        } catch (OttlaException e) {
          if (e.code() != ErrorCode.AUTHENTICATION_FAILED) {
            throw e;
          }
          rejection = e;
          return Step.challenge(INVALID_TOKEN.getBytes(StandardCharsets.UTF_8));
        }
      }
    };
  }

  private Authentication authenticate(String message, String host, Object connection) {
    Matcher header = HEADER.matcher(message);
    Matcher token = TOKEN.matcher(message);
    if (!header.lookingAt() || !token.find()) {
      return reject("An OAUTHBEARER message must consist of a GS2 header and auth=Bearer TOKEN.", host, connection);
    }
    Authentication authentication =
        authenticator.authenticate(new Credentials.Bearer(token.group(1)), host, connection);
    String requested = header.group(1);
    if (requested != null && !requested.isEmpty()
        && !authentication.caller().principal().equals("User:" + requested.replace("=2C", ",").replace("=3D", "="))) {
      return reject("The authorization ID must be empty or equal to the user name in the token.", host, connection);
    }
    return authentication;
  }

  /** Always throws, after the authenticator has counted and logged the failure. */
  private Authentication reject(String reason, String host, Object connection) {
    return authenticator.authenticate(new Credentials.Malformed("bearer", reason), host, connection);
  }
}
