package io.ottla.broker.coordinator;

import io.ottla.broker.security.Action;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A feature's protocol between brokers, which {@link CoordinatorClient} sends and {@link CoordinatorEndpoint} serves.
 * Brokers of different versions exchange these bytes during a rolling upgrade. Implementations are stateless.
 *
 * @param <E> the envelope, which is the JSON body of a request
 * @param <R> the feature's requests
 */
public interface CoordinatorCodec<E, R> {
  /**
   * The contents of an envelope.
   *
   * @param clients the clients on whose behalf the request is forwarded, for the receiver to authorize; null if none
   */
  record Forwarded<R>(String clusterId, @Nullable List<Caller> clients, R request) {}

  /** Returns the route number, which is a constant of {@link io.ottla.common.wire.replica.ReplicaCalls}. */
  int route();

  Class<E> envelopeType();

  E wrap(Forwarded<R> forwarded);

  Forwarded<R> unwrap(E envelope);

  /** Returns the actions that the ACLs must allow for each client of a request. */
  List<Action> actions(R request, MetadataImage image);

  /**
   * Adjusts the memory that a request holds at the receiver until its result is ready.
   *
   * @param held the reservation of the request's route
   * @return an additional reservation, which the endpoint closes, or null
   */
  default @Nullable HeldMemory holdWhileWaiting(R request, int bodyBytes, HeldMemory held, MemoryBudget budget) {
    return null;
  }

  /** @param memory can be charged with the buffers of the serialization */
  default byte[] writeResponse(R request, Object result, HeldMemory memory) {
    return WireJson.write(result);
  }

  /** @param memory holds the body, and can be charged with the parsed response */
  Object readResponse(R request, byte[] body, HeldMemory memory) throws IOException;

  /**
   * Returns whether a request counts as rejected if the sender has no memory for its response. Otherwise its outcome is
   * unknown, because it may have taken effect.
   */
  default boolean isRejectedWithoutMemory(R request) {
    return false;
  }
}
