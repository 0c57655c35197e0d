package io.ottla.common.wire;

/**
 * {@code GET /cluster/v1/credentials}: all users, API keys, access control entries and quotas, with what passwords and
 * keys are checked with.
 *
 * @param clusterId the cluster that they are of
 * @param security what makes them in a cluster that has none
 */
public record CredentialsResponse(String clusterId, AlterSecurityRequest security) {}
