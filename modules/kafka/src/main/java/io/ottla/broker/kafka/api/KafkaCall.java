package io.ottla.broker.kafka.api;

import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import org.jspecify.annotations.Nullable;

/**
 * The context of one Kafka request.
 *
 * @param clientId the {@code client.id} from the request header, or an empty string
 * @param memory the request's share of the memory budget; it is released after the response has been written
 * @param origin the request's place on its connection, or null if the request has not arrived on a connection
 */
public record KafkaCall(RequestContext context, short version, String clientId, HeldMemory memory,
    KafkaSession session, @Nullable RequestOrigin origin) {

  public KafkaCall(RequestContext context, short version, String clientId, HeldMemory memory, KafkaSession session) {
    this(context, version, clientId, memory, session, null);
  }
}
