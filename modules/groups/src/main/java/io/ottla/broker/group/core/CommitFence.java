package io.ottla.broker.group.core;

import io.ottla.common.error.ErrorCode;

/**
 * Keeps a Kafka member's delayed commit from undoing its later commits. A client that has lost its coordinator closes
 * the connection and continues on a new one. Its requests on the old connection may still wait in a proxy or behind a
 * slow request, where the broker cannot see the disconnect, and they still have a valid generation.
 *
 * <p>A client with a connection pool may use an older connection at any time, so the fence rejects only a commit that
 * would undo something. The broker then closes that connection, and a retry arrives on a newer one.
 *
 * @param newest the number of the newest connection on which the member has committed
 * @param lastRewind the number of the connection on which the member has last lowered an offset
 */
record CommitFence(long newest, long lastRewind) {
  static final CommitFence NONE = new CommitFence(Long.MIN_VALUE, Long.MIN_VALUE);

  /**
   * Returns the fence after a commit, or throws STALE_CONNECTION.
   *
   * @param connection higher for a connection that the broker has accepted later
   * @param rewinds whether the commit lowers a committed offset
   */
  CommitFence admit(long connection, boolean rewinds) {
    if (connection < (rewinds ? newest : lastRewind)) {
      throw ErrorCode.STALE_CONNECTION
          .exception("The commit would undo a commit that the member has sent on a newer connection.");
    }
    return new CommitFence(Math.max(newest, connection), rewinds ? connection : lastRewind);
  }
}
