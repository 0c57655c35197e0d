package io.ottla.broker.http.outbound;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCallJson;
import io.ottla.broker.group.GroupCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardGroupResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A remote proxy for the group coordinators on another broker. A group request is embedded in a partition read request,
 * which an older broker without consumer groups handles harmlessly. This class is thread-safe.
 */
public final class PeerGroupCalls implements GroupCalls {
  private static final UUID NO_TOPIC = new UUID(0, 0);
  /** The heap size of a parsed response, as a multiple of its JSON length. */
  private static final int PARSED = 4;
  /** The prefix of the error message with which older brokers reject an unknown type of group request. */
  private static final String UNKNOWN_CALL = "not a call for a group's coordinator";

  private final StreamClient peer;
  private final String clusterId;
  private final @Nullable List<Caller> clients;
  private final MemoryBudget memory;

  /**
   * @param clients the clients on whose behalf the request is forwarded, for the peer to authorize; null if none
   * @param memory the budget that is charged for large responses while they are received and parsed
   */
  public PeerGroupCalls(StreamClient peer, String clusterId, @Nullable List<Caller> clients,
      MemoryBudget memory) {
    this.memory = memory;
    this.peer = peer;
    this.clusterId = clusterId;
    this.clients = clients;
  }

  @Override
  public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
    ForwardReadRequest request = new ForwardReadRequest(clusterId, NO_TOPIC, 0, ForwardReadRequest.LATEST, 1, 0,
        0, null, GroupCallJson.write(call), clients, false);
    HeldMemory held = call.hasLargeResponse() ? memory.open(MemoryUse.READ) : HeldMemory.unlimited();
    return peer.call(ReplicaCalls.READ, Duration.ofMillis(timeoutMs), held, ByteBuffer.wrap(WireJson.write(request)))
        .handle((response, failure) -> {
          try (held) {
            if (response == null) {
              throw CoordinatorResponses.noResponse(failure);
            }
            held.addUpToAll(PARSED * held.bytes());
            return parseResponse(call, response);
          }
        });
  }

  private static <A> A parseResponse(GroupCall<A> call, PeerResponse response) {
    if (!response.ok()) {
      ErrorReply error = response.error();
      if (error.code() == ErrorCode.INVALID_REQUEST && error.message().startsWith(UNKNOWN_CALL)) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "The coordinator of group '" + call.group()
            + "' runs an older version that does not support this request. Retry after all brokers are upgraded.");
      }
      throw new OttlaException(error.code(), error.message());
    }
    try {
      ForwardGroupResponse reply = BinaryFrame.parse(response.body()).header(ForwardGroupResponse.class);
      if (reply.answer() == null) {
        throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE,
            "The group's coordinator runs an older version without consumer groups. Upgrade that broker first.");
      }
      return GroupCallJson.readResponse(call, reply.answer());
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INDETERMINATE, "The response from the group's coordinator cannot be parsed.");
    }
  }
}
