package io.ottla.broker.http.outbound;

import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.replica.GuardedMessages;
import io.ottla.common.wire.replica.GuardedMessages.Response;
import java.io.IOException;

/** Converts a leader's response to the outcome of a guarded append or lookup. */
final class GuardedResponses {

  private GuardedResponses() {
  }

  static GuardedOutcome parse(byte[] body) {
    GuardedMessages.WithWindow wrapped = GuardedMessages.withWindow(body);
    return wrapped == null ? parseUnwrapped(body)
        : new GuardedOutcome.WithWindow(parseUnwrapped(wrapped.response().array()), wrapped.windowMs());
  }

  private static GuardedOutcome parseUnwrapped(byte[] body) {
    if (!GuardedMessages.isGuarded(body)) {
      return new GuardedOutcome.Plain(PeerPartitionService.appendOutcome(body));
    }
    try {
      Response response = GuardedMessages.response(body);
      return switch (response.kind()) {
        case Response.KNOWN -> new GuardedOutcome.Known(response.runs().stream().map(GuardedResponses::run).toList());
        case Response.SUPERSEDED -> new GuardedOutcome.Superseded(response.value());
        case Response.SEQUENCE_GAP -> new GuardedOutcome.SequenceGap(response.value());
        case Response.FENCED -> new GuardedOutcome.Fenced(response.value());
        case Response.OFFSET_MISMATCH -> new GuardedOutcome.OffsetMismatch(response.value());
        default -> throw new IOException("unknown kind of response: " + response.kind());
      };
    } catch (IOException e) {
      return GuardedOutcome.failed(ErrorCode.INDETERMINATE,
          "The leader's response cannot be parsed; the records may have been written.");
    }
  }

  private static GuardedOutcome.Run run(GuardedMessages.Run run) {
    Long ms = run.timeMs();
    return new GuardedOutcome.Run(run.firstOrdinal(), run.count(), run.baseOffset(), run.partitionCount(),
        ms == null ? null : new AssignedTimestamp(ms, run.timeToAll()));
  }
}
