package io.ottla.broker.kafka.sasl;

import io.ottla.broker.kafka.sasl.SaslMechanism.Step;
import io.ottla.broker.security.Authentication;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.jspecify.annotations.Nullable;

/**
 * The authentication state machine of one connection. SaslHandshake starts an attempt, and SaslAuthenticate requests
 * continue it until it succeeds. A client re-authenticates in the same way (KIP-368), with the same mechanism and as
 * the same user. The caller must close the connection after an error response or an exception.
 *
 * <p>Only the connection's reader may use this object, except for {@link #authentication}.
 */
public final class SaslSession {
  private final List<SaslMechanism> mechanisms;
  private final String host;
  private final Object connection;
  private final LongSupplier wallClock;
  private volatile @Nullable Authentication authentication;
  private @Nullable SaslMechanism mechanism;
  private SaslMechanism.@Nullable Attempt attempt;
  private boolean bareTokens;

  /** @param wallClock milliseconds since the epoch */
  public SaslSession(List<SaslMechanism> mechanisms, String host, Object connection, LongSupplier wallClock) {
    this.mechanisms = mechanisms;
    this.host = host;
    this.connection = connection;
    this.wallClock = wallClock;
  }

  /** Returns the client's latest authentication, or null if it has none yet. Thread-safe. */
  public @Nullable Authentication authentication() {
    return authentication;
  }

  /** Accepts a client that does not use SASL. It cannot start to use SASL later. */
  public void skip(Authentication other) {
    authentication = other;
  }

  /** Returns whether an attempt has started and has not succeeded yet. */
  public boolean isInProgress() {
    return attempt != null;
  }

  /** Returns whether the next frame is a token without a request header, as after version 0 of SaslHandshake. */
  public boolean expectsBareToken() {
    return attempt != null && bareTokens;
  }

  public SaslHandshakeResponse handshake(SaslHandshakeRequest request) {
    SaslHandshakeResponseData response =
        new SaslHandshakeResponseData().setMechanisms(mechanisms.stream().map(SaslMechanism::name).toList());
    SaslMechanism requested =
        mechanisms.stream().filter(one -> one.name().equals(request.data().mechanism())).findFirst().orElse(null);
    if (requested == null) {
      response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code());
    } else if (attempt != null || (authentication != null && !requested.equals(mechanism))) {
      response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code());
    } else {
      mechanism = requested;
      attempt = requested.start(host, connection);
      bareTokens = request.version() == 0;
    }
    return new SaslHandshakeResponse(response);
  }

  /**
   * Processes a SaslAuthenticate request. May block.
   *
   * @throws OttlaException if the credentials cannot be verified now. Clients treat any error response as final, but
   *     retry after a disconnect.
   */
  public SaslAuthenticateResponse authenticate(SaslAuthenticateRequest request) {
    SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
    if (attempt == null) {
      return new SaslAuthenticateResponse(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
          .setErrorMessage("Send SaslHandshake before SaslAuthenticate."));
    }
    try {
      ByteBuffer reply = evaluate(request.data().authBytes());
      byte[] bytes = new byte[reply.remaining()];
      reply.get(bytes);
      response.setAuthBytes(bytes).setSessionLifetimeMs(lifetimeMs());
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.AUTHENTICATION_FAILED) {
        throw e;
      }
      response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code()).setErrorMessage(e.getMessage());
    }
    return new SaslAuthenticateResponse(response);
  }

  /**
   * Processes the next token of the attempt in progress, and returns the reply. May block.
   *
   * @throws OttlaException if the attempt fails
   */
  public ByteBuffer evaluate(byte[] token) {
    Step step = Objects.requireNonNull(attempt).evaluate(token);
    Authentication next = step.authentication();
    if (next != null) {
      Authentication previous = authentication;
      if (previous != null && !previous.caller().principal().equals(next.caller().principal())) {
        throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED, "Cannot re-authenticate as "
            + next.caller().principal() + " on a connection of " + previous.caller().principal()
            + ". Open a new connection.");
      }
      authentication = next;
      attempt = null;
    }
    return step.reply();
  }

  /** Returns the time within which the client must re-authenticate, or 0 if it never has to. */
  private long lifetimeMs() {
    Authentication current = authentication;
    return attempt != null || current == null || current.expiresMs() == Authentication.NEVER
        ? 0
        // Clients convert the value to nanoseconds, which must not overflow.
        : Math.clamp(current.expiresMs() - wallClock.getAsLong(), 1, Integer.MAX_VALUE);
  }
}
