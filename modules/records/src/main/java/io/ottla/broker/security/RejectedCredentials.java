package io.ottla.broker.security;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/** An authentication failure whose exact reason goes to the audit log, but not to the unauthenticated client. */
final class RejectedCredentials extends OttlaException {
  private static final long serialVersionUID = 1L;

  private final String user;
  private final String reason;

  /**
   * @param message the text of the response
   * @param user the user name for the audit log; empty if it is unknown
   * @param reason the text for the audit log
   */
  RejectedCredentials(String message, String user, String reason) {
    super(ErrorCode.AUTHENTICATION_FAILED, message);
    this.user = user;
    this.reason = reason;
  }

  /** Creates a failure whose reason the client may see. */
  RejectedCredentials(String message) {
    this(message, "", message);
  }

  String user() {
    return user;
  }

  String reason() {
    return reason;
  }
}
