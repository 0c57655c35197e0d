package io.ottla.broker.kafka.api;

import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;

/**
 * The context of one Kafka request.
 *
 * @param clientId the {@code client.id} from the request header, or an empty string
 * @param memory the request's share of the memory budget; it is released after the response has been written
 */
public record KafkaCall(RequestContext context, short version, String clientId, HeldMemory memory,
    KafkaSession session) {}
