package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/topics/transactions}. Creates the internal topic of the transaction
 * coordinators, or returns the existing one. The request is idempotent.
 */
public record CreateTransactionTopicRequest() implements AdminRequest<CreateTopicResponse> {}
