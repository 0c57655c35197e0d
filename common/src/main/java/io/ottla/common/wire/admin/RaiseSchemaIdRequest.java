package io.ottla.common.wire.admin;

import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/registry/next-id}, which keeps new schemas from getting the ids that
 * another registry has used. It changes nothing if the next id is already this high.
 */
public record RaiseSchemaIdRequest(long nextId) implements RegistryRequest<AlterTopicConfigsResponse> {
  @Override
  public @Nullable String subject() {
    return null;
  }

  @Override
  public String toString() {
    return "raise the next schema id to " + nextId;
  }
}
