package io.ottla.common.config;

/** The mechanisms with which clients can authenticate. */
public enum Mechanism {
  /** A user name and password, or an API key, sent with every request. */
  BASIC,
  /** An access token from an OIDC issuer, or an API key. */
  BEARER,
  /** A client certificate. */
  MTLS
}
