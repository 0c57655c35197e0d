package io.ottla.broker.group;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorCodec;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.security.Action;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardGroupResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The protocol for group requests between brokers. A group request is embedded in a partition read request. */
public final class GroupCallCodec implements CoordinatorCodec<ForwardReadRequest, GroupCall<?>> {
  public static final GroupCallCodec INSTANCE = new GroupCallCodec();
  private static final UUID NO_TOPIC = new UUID(0, 0);
  /** The heap size of a parsed response, as a multiple of its JSON length. */
  private static final int PARSED = 4;

  private GroupCallCodec() {
  }

  /** Returns a remote proxy for the group coordinators on another broker. Only large responses are charged. */
  public static GroupCalls remote(CoordinatorClient client) {
    return new GroupCalls() {
      @Override
      public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
        return call.hasLargeResponse() ? client.send(INSTANCE, call, timeoutMs, MemoryUse.READ)
            : client.send(INSTANCE, call, timeoutMs, HeldMemory.unlimited());
      }
    };
  }

  /** Returns the endpoint to which the route for partition reads passes the embedded requests. */
  public static CoordinatorEndpoint<ForwardReadRequest, GroupCall<?>> endpoint(GroupCalls local,
      CoordinatorEndpoint.Context context) {
    return new CoordinatorEndpoint<>(INSTANCE, (call, _) -> local.call(call, 0), context);
  }

  @Override
  public int route() {
    return ReplicaCalls.READ;
  }

  @Override
  public Class<ForwardReadRequest> envelopeType() {
    return ForwardReadRequest.class;
  }

  @Override
  public ForwardReadRequest wrap(Forwarded<GroupCall<?>> forwarded) {
    return new ForwardReadRequest(forwarded.clusterId(), NO_TOPIC, 0, ForwardReadRequest.LATEST, 1, 0, 0, null,
        GroupCallJson.write(forwarded.request()), forwarded.clients(), false);
  }

  @Override
  public Forwarded<GroupCall<?>> unwrap(ForwardReadRequest read) {
    try {
      return new Forwarded<>(read.clusterId(), read.clients(),
          GroupCallJson.readCall(Objects.requireNonNull(read.group())));
    } catch (IOException e) {
      throw ErrorCode.INVALID_REQUEST.exception("The group request cannot be parsed: " + e.getMessage());
    }
  }

  @Override
  public List<Action> actions(GroupCall<?> call, MetadataImage image) {
    return AuthorizedGroups.actions(call);
  }

  @Override
  public @Nullable HeldMemory holdWhileWaiting(GroupCall<?> call, int bodyBytes, HeldMemory held, MemoryBudget budget) {
    held.hold(bodyBytes); // a group request may wait for a long time, and needs little memory
    return null;
  }

  @Override
  public byte[] writeResponse(GroupCall<?> call, Object result, HeldMemory memory) {
    return BinaryFrame.head(new ForwardGroupResponse(
        call.hasLargeResponse() ? GroupCallJson.writeLarge(result, memory) : GroupCallJson.write(result)));
  }

  @Override
  public Object readResponse(GroupCall<?> call, byte[] body, HeldMemory memory) throws IOException {
    memory.addUpToAll(PARSED * memory.bytes());
    return GroupCallJson.readResponse(call, BinaryFrame.parse(body).header(ForwardGroupResponse.class).answer());
  }

  @Override
  public boolean isRejectedWithoutMemory(GroupCall<?> call) {
    return call.hasLargeResponse(); // such requests are read-only
  }
}
