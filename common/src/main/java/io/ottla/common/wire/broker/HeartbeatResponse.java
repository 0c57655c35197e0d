package io.ottla.common.wire.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.time.TimeInterval;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link HeartbeatRequest}.
 *
 * @param shouldShutdown whether the controlled shutdown is complete, so the broker may exit
 * @param caughtUp whether the broker has applied the metadata log up to its own registration
 * @param term the controller's Raft term
 * @param commitIndex the commit index of the metadata log
 * @param demotionIndex an index after which no committed entry has removed a leadership from the broker
 * @param clocks the median of the brokers' wall clocks when the heartbeat arrived, or null if it is not known
 * @param reportLogs whether the controller needs a {@link ReportLogsRequest} from the broker
 * @param addressProblem why the controller cannot reach the broker at its advertised internal address, or null
 */
public record HeartbeatResponse(boolean fenced, boolean shouldShutdown, boolean caughtUp, long term,
    long commitIndex, long demotionIndex, @Nullable TimeInterval clocks,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean reportLogs,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String addressProblem) {
  /** Creates a response that reports no demotion and requests no report. */
  public HeartbeatResponse(boolean fenced, boolean shouldShutdown, boolean caughtUp, long term, long commitIndex,
      @Nullable TimeInterval clocks) {
    this(fenced, shouldShutdown, caughtUp, term, commitIndex, 0, clocks, false, null);
  }
}
