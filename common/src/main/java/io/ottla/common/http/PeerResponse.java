package io.ottla.common.http;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.WireJson;
import java.io.IOException;

/** An HTTP response from a peer, with its whole body. The receiver must not modify the body. */
public record PeerResponse(int status, byte[] body) {
  public boolean ok() {
    return status == 200;
  }

  /** Parses the body as JSON. */
  public <T> T json(Class<T> type) throws IOException {
    return WireJson.read(body, type);
  }

  /**
   * Returns the error in a response whose status is not 200. An empty 404 means that the peer is still starting. Any
   * other body that is not an {@link ErrorReply} counts as an unknown outcome.
   */
  public ErrorReply error() {
    if (status == 404 && body.length == 0) {
      return new ErrorReply(ErrorCode.LEADER_NOT_AVAILABLE, "the peer is still starting", null);
    }
    try {
      return json(ErrorReply.class);
    } catch (IOException e) {
      return new ErrorReply(ErrorCode.INDETERMINATE, "the peer responded with HTTP " + status, null);
    }
  }
}
