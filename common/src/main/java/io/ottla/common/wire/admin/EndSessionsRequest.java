package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/sessions/end}. Ends all console sessions of a user who has signed out. It
 * does nothing if that session has already ended, so a retry spares later sessions.
 *
 * @param signInIndex the metadata index at which the session began
 */
public record EndSessionsRequest(String user, long signInIndex) implements AdminRequest<AlterTopicConfigsResponse> {}
