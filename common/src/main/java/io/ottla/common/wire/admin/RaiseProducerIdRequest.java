package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/producer-ids/next}, which keeps new blocks of producer ids from
 * containing the ids of a restored cluster. It changes nothing if the next id is already this high.
 */
public record RaiseProducerIdRequest(long next) implements RemoteRequest<AlterTopicConfigsResponse> {}
