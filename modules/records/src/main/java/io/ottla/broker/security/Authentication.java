package io.ottla.broker.security;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Caller;
import java.util.function.BooleanSupplier;

/**
 * The outcome of authenticating one request.
 *
 * @param caller the principal and address of the client
 * @param byPassword whether the client presented the user's password, as opposed to an API key, a token or a
 *     certificate
 * @param stillValid checks the credential against the current metadata and time; it never blocks
 * @param expiresMs when the credential expires, in milliseconds since the epoch, or {@link #NEVER}
 */
public record Authentication(Caller caller, boolean byPassword, BooleanSupplier stillValid, long expiresMs) {
  public static final long NEVER = Long.MAX_VALUE;

  /** Creates the outcome for a credential that does not expire. */
  public Authentication(Caller caller, boolean byPassword, BooleanSupplier stillValid) {
    this(caller, byPassword, stillValid, NEVER);
  }

  /**
   * Checks the credential again during a long-lived request. The check is cheap, and back-off after failed attempts
   * does not affect it.
   *
   * @throws OttlaException AUTHENTICATION_FAILED if the credential has expired or was revoked
   */
  public void revalidate() {
    if (!stillValid.getAsBoolean()) {
      throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED,
          "The credentials of this request have expired or were revoked. Authenticate again.");
    }
  }
}
