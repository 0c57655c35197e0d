package io.ottla.common.security;

/** The operations on a resource that an ACL can allow or deny. They are the same as in Kafka. */
public enum AclOperation {
  ALL,
  /** Read records, or be a member of a group. */
  READ,
  /** Write records. */
  WRITE,
  CREATE,
  /** Delete the resource or its records. */
  DELETE,
  ALTER,
  /** List and describe the resource. */
  DESCRIBE,
  /** Send requests between nodes. */
  CLUSTER_ACTION,
  /** Read the resource's settings. */
  DESCRIBE_CONFIGS,
  /** Change the resource's settings. */
  ALTER_CONFIGS,
  /** Produce idempotently, in older versions of Kafka's protocol. */
  IDEMPOTENT_WRITE
}
