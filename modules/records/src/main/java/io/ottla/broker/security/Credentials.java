package io.ottla.broker.security;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The credentials that a protocol adapter has parsed from a request or a handshake. */
public sealed interface Credentials {
  /** A user name and password, or an API key's id and secret, as in HTTP Basic and SASL PLAIN. */
  record Password(String name, String secret) implements Credentials {
    @Override
    public String toString() {
      return "Password[name=" + name + "]";
    }
  }

  /** An access token, or an API key as {@code id.secret}. */
  record Bearer(String token) implements Credentials {
    @Override
    public String toString() {
      return "Bearer";
    }
  }

  /**
   * A client certificate that a TLS handshake has verified, possibly long ago.
   *
   * @param expiresMs when the first certificate of its chain expires, in milliseconds since the epoch
   */
  record Certificate(X509Certificate certificate, long expiresMs) implements Credentials {
    /** Returns the credentials of a client that has sent this chain, or null if the chain is empty. */
    public static @Nullable Certificate of(List<X509Certificate> chain, ToLongFunction<List<X509Certificate>> expiry) {
      return chain.isEmpty() ? null : new Certificate(chain.getFirst(), expiry.applyAsLong(chain));
    }
  }

  /**
   * Credentials that the adapter could not parse. They are rejected, counted and audited like wrong ones.
   *
   * @param mechanism the label for metrics and the audit log; never text from the client
   * @param reason the message for the client
   */
  record Malformed(String mechanism, String reason) implements Credentials {}
}
