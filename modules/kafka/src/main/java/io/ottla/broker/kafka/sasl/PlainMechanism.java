package io.ottla.broker.kafka.sasl;

import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Credentials;
import java.nio.charset.StandardCharsets;

/** SASL PLAIN (RFC 4616), with a user name and password or with the ID and secret of an API key. */
record PlainMechanism(Authenticator authenticator) implements SaslMechanism {
  @Override
  public String name() {
    return "PLAIN";
  }

  @Override
  public Attempt start(String host, Object connection) {
    return message -> Step.success(new byte[0], authenticator.authenticate(parse(message), host, connection));
  }

  private static Credentials parse(byte[] message) {
    String[] parts = new String(message, StandardCharsets.UTF_8).split("\0", 4);
    if (parts.length != 3 || parts[1].isEmpty()) {
      return new Credentials.Malformed("basic",
          "A PLAIN message must consist of an authorization ID, a user name and a password, separated by NUL.");
    }
    if (!parts[0].isEmpty() && !parts[0].equals(parts[1])) {
      return new Credentials.Malformed("basic", "The authorization ID must be empty or equal to the user name.");
    }
    return new Credentials.Password(parts[1], parts[2]);
  }
}
