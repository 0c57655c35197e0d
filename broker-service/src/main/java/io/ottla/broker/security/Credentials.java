package io.ottla.broker.security;

import java.security.cert.X509Certificate;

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

  /** A client certificate that the TLS handshake has verified. */
  record Certificate(X509Certificate certificate) implements Credentials {}

  /**
   * Credentials that the adapter could not parse. They are rejected, counted and audited like wrong ones.
   *
   * @param mechanism the label for metrics and the audit log; never text from the client
   * @param reason the message for the client
   */
  record Malformed(String mechanism, String reason) implements Credentials {}
}
