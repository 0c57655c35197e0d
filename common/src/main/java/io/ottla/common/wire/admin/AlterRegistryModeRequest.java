package io.ottla.common.wire.admin;

import io.ottla.common.metadata.registry.RegistryMode;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/registry/mode}.
 *
 * @param subject null for the global mode
 * @param mode null to delete the mode
 * @param force whether IMPORT may be set although there are live versions
 */
public record AlterRegistryModeRequest(@Nullable String subject, @Nullable RegistryMode mode,
    boolean force) implements RegistryRequest<AlterTopicConfigsResponse> {
  @Override
  public String toString() {
    return (mode == null ? "delete the mode" : (force ? "force" : "set") + " the mode " + mode)
        + (subject == null ? " of the schema registry" : " of subject " + subject);
  }
}
