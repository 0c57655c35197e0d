package io.ottla.common.metadata.registry;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/** The stored config of a subject or of the whole registry. A null field is not set. */
public record RegistryConfig(@Nullable CompatibilityLevel compatibility, @Nullable Boolean normalize,
    @Nullable CompatibilityPolicy policy) {
  public static final RegistryConfig UNSET = new RegistryConfig(null, null, null);

  public boolean isEmpty() {
    return equals(UNSET);
  }

  /** Returns this config, with each unset field taken from {@code fallback}. */
  public RegistryConfig orElse(RegistryConfig fallback) {
    return new RegistryConfig(compatibility == null ? fallback.compatibility : compatibility,
        normalize == null ? fallback.normalize : normalize, policy == null ? fallback.policy : policy);
  }

  EffectiveConfig withDefaults() {
    return new EffectiveConfig(requireNonNullElse(compatibility, CompatibilityLevel.BACKWARD),
        requireNonNullElse(normalize, false), requireNonNullElse(policy, CompatibilityPolicy.STRICT));
  }
}
