package io.ottla.common.security;

/** The types of resources to which ACLs apply. */
public enum ResourceType {
  TOPIC,
  GROUP,
  /** The cluster as a whole; its name is {@link Acl#CLUSTER_NAME}. */
  CLUSTER,
  /** A producer's transactional id. */
  TRANSACTIONAL_ID,
  USER,
  /** A subject of the schema registry. It does not exist in the Kafka protocol. */
  SUBJECT
}
