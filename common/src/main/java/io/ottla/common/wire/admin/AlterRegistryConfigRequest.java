package io.ottla.common.wire.admin;

import io.ottla.common.metadata.registry.RegistryConfig;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/registry/config}.
 *
 * @param subject null for the global config
 * @param config the fields to set, or null to delete the whole config
 */
public record AlterRegistryConfigRequest(@Nullable String subject,
    @Nullable RegistryConfig config) implements RegistryRequest<AlterTopicConfigsResponse> {
  @Override
  public String toString() {
    return (config == null ? "delete the config" : "set " + config)
        + (subject == null ? " of the schema registry" : " of subject " + subject);
  }
}
