package io.ottla.common.security;

/** What can be done to a resource, in Kafka's words. */
public enum AclOperation {
  ALL,
  /** Read records, or be a member of a group. */
  READ,
  /** Write records. */
  WRITE,
  CREATE,
  /** Delete it, or records of it. */
  DELETE,
  ALTER,
  /** See that it exists, and what it is like. */
  DESCRIBE,
  /** Calls between nodes. */
  CLUSTER_ACTION,
  /** See its settings. */
  DESCRIBE_CONFIGS,
  /** Change its settings. */
  ALTER_CONFIGS,
  /** Write without duplicates, in Kafka's old protocol. */
  IDEMPOTENT_WRITE
}
