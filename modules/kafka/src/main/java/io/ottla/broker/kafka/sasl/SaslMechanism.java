package io.ottla.broker.kafka.sasl;

import io.ottla.broker.security.Authentication;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The server side of a SASL mechanism. A mechanism only parses messages; the
 * {@link io.ottla.broker.security.Authenticator} verifies credentials, counts attempts and writes the audit log.
 * Thread-safe.
 */
public interface SaslMechanism {
  /** Returns the name that clients set as {@code sasl.mechanism}. */
  String name();

  /**
   * Starts one authentication attempt.
   *
   * @param host the client's address
   * @param connection the object that identifies the connection to the authenticator
   */
  Attempt start(String host, Object connection);

  /** One authentication attempt, which one thread uses. It is not called again after it has succeeded or thrown. */
  interface Attempt {
    /**
     * Processes the client's next message. May block.
     *
     * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED, whose message the client receives; with any
     *     other code, the broker closes the connection without a response, so that the client retries
     */
    Step evaluate(byte[] message);
  }

  /**
   * The outcome of one message.
   *
   * @param authentication the authenticated client, or null if the mechanism needs another message
   */
  record Step(ByteBuffer reply, @Nullable Authentication authentication) {
    public static Step challenge(byte[] reply) {
      return new Step(ByteBuffer.wrap(reply), null);
    }

    public static Step success(byte[] reply, Authentication authentication) {
      return new Step(ByteBuffer.wrap(reply), authentication);
    }
  }
}
