package io.ottla.common.config;

/** The role of a node. {@code process.roles} lists one or both roles. */
public enum Role {
  CONTROLLER,
  BROKER
}
