package io.ottla.common.metadata.registry;

/** The config that applies to a subject: each field is the subject's own, else the global one, else the default. */
public record EffectiveConfig(CompatibilityLevel compatibility, boolean normalize, CompatibilityPolicy policy) {}
