package io.ottla.common.security;

/** Kinds of things that access can be granted to. */
public enum ResourceType {
  TOPIC,
  GROUP,
  /** The cluster as a whole; its name is {@link Acl#CLUSTER_NAME}. */
  CLUSTER,
  /** A transactional id of producers. */
  TRANSACTIONAL_ID,
  USER
}
