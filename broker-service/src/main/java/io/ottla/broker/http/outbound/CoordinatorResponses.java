package io.ottla.broker.http.outbound;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import org.jspecify.annotations.Nullable;

/** Converts the outcome of a request to a coordinator on another broker to its response or its error. */
final class CoordinatorResponses {
  private CoordinatorResponses() {
  }

  /** Returns the body of a successful response, and otherwise throws an {@link OttlaException}. */
  static byte[] body(@Nullable PeerResponse response, @Nullable Throwable failure) {
    if (response == null) {
      throw noResponse(failure);
    }
    if (!response.ok()) {
      throw response.error().code().exception(response.error().message());
    }
    return response.body();
  }

  static OttlaException noResponse(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof OttlaException busy && busy.code() == ErrorCode.BUSY) {
        return busy; // no memory for a large response
      }
      if (cause instanceof PeerException peer && !peer.mayHaveBeenSent()) {
        return new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "The coordinator cannot be reached.");
      }
    }
    return new OttlaException(ErrorCode.INDETERMINATE, "The response from the coordinator was lost.");
  }
}
