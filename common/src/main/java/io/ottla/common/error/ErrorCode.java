package io.ottla.common.error;

/**
 * The error catalogue, independent of any client protocol. Each code defines the request's {@link Outcome} and whether
 * a retry can succeed. Each protocol maps the codes to its own in one exhaustive table. Nodes exchange codes by name,
 * so a name must not change, and a node may send a new code only to nodes that know it.
 */
public enum ErrorCode {
  /** The request is malformed or a value is outside its range. */
  INVALID_REQUEST(Outcome.REFUSED, false),
  /** The request is well-formed, but a required value is missing. */
  INCOMPLETE_REQUEST(Outcome.REFUSED, false),
  TOPIC_EXISTS(Outcome.REFUSED, false),
  /** The name is not {@code [a-zA-Z0-9._-]{1,249}}, is "." or "..", or collides with another topic. */
  INVALID_TOPIC_NAME(Outcome.REFUSED, false),
  INVALID_PARTITIONS(Outcome.REFUSED, false),
  INVALID_REPLICATION_FACTOR(Outcome.REFUSED, false),
  INVALID_REPLICA_ASSIGNMENT(Outcome.REFUSED, false),
  INVALID_CONFIG(Outcome.REFUSED, false),
  UNKNOWN_TOPIC(Outcome.REFUSED, false),
  UNKNOWN_PARTITION(Outcome.REFUSED, false),
  /** A topic was deleted after the sender chose this topic id, so the id may be that topic's. Choose a new id. */
  STALE_TOPIC_ID(Outcome.REFUSED, true),
  /** No topic has this id, or the topic was deleted. */
  UNKNOWN_TOPIC_ID(Outcome.REFUSED, false),
  RECORD_TOO_LARGE(Outcome.REFUSED, false),
  INVALID_TIMESTAMP(Outcome.REFUSED, false),
  UNSUPPORTED_COMPRESSION(Outcome.REFUSED, false),
  /** The batch has an invalid checksum or structure. */
  CORRUPT_BATCH(Outcome.REFUSED, false),
  /** The offset is below the log start offset, so its record has been deleted. */
  OFFSET_TRIMMED(Outcome.REFUSED, false),
  /** The offset is beyond the log end offset. */
  OFFSET_OUT_OF_RANGE(Outcome.REFUSED, false),
  /** The leader is newly elected and has not yet confirmed that its high watermark is up to date. */
  OFFSET_NOT_AVAILABLE(Outcome.REFUSED, true),
  /** This broker does not lead the partition; nothing was appended. */
  NOT_LEADER(Outcome.REFUSED, true),
  LEADER_NOT_AVAILABLE(Outcome.REFUSED, true),
  /** The requester's leader epoch is older than the leader's. */
  FENCED_LEADER_EPOCH(Outcome.REFUSED, true),
  /** The requester's leader epoch is newer than this node's metadata. */
  UNKNOWN_LEADER_EPOCH(Outcome.REFUSED, true),
  /** Fewer in-sync replicas than min.insync.replicas; nothing was appended. */
  NOT_ENOUGH_REPLICAS(Outcome.REFUSED, true),
  /** The ISR fell below min.insync.replicas after the append; the records may still commit. */
  NOT_ENOUGH_REPLICAS_AFTER_APPEND(Outcome.UNKNOWN, true),
  /** The deadline passed after the request was accepted. */
  REQUEST_TIMED_OUT(Outcome.UNKNOWN, true),
  /** Leadership was lost, or the connection broke, after the request may have taken effect. */
  INDETERMINATE(Outcome.UNKNOWN, true),
  /** Too many requests or bytes are in flight; nothing was accepted. */
  BUSY(Outcome.REFUSED, true),
  STORAGE_FULL(Outcome.REFUSED, true),
  /** The sequence number of an idempotent producer's batch does not follow its previous batch; nothing was appended. */
  OUT_OF_ORDER_SEQUENCE(Outcome.REFUSED, false),
  /** An idempotent producer's batch is a duplicate, but the original is so old that its offsets are no longer known. */
  DUPLICATE_SEQUENCE(Outcome.DONE, false),
  /** The producer has since written with a newer producer epoch; nothing was appended. */
  INVALID_PRODUCER_EPOCH(Outcome.REFUSED, false),
  /** The log directory failed; the outcome of in-flight writes is unknown. */
  STORAGE_ERROR(Outcome.UNKNOWN, false),
  /** This controller is not the active one; nothing was appended. */
  NOT_CONTROLLER(Outcome.REFUSED, true),
  /** No controller could be reached, or none is active. */
  CONTROLLER_NOT_AVAILABLE(Outcome.REFUSED, true),
  STALE_BROKER_EPOCH(Outcome.REFUSED, false),
  UNKNOWN_BROKER(Outcome.REFUSED, false),
  /** Another live process holds this broker id. */
  DUPLICATE_BROKER(Outcome.REFUSED, true),
  INVALID_CLUSTER_ID(Outcome.REFUSED, false),
  /** The partition epoch or revision in the request is not the current one. */
  INVALID_UPDATE_VERSION(Outcome.REFUSED, true),
  /** A proposed ISR member is fenced, is shutting down, or has a different broker epoch. */
  INELIGIBLE_REPLICA(Outcome.REFUSED, true),
  /** The ISR change was accepted, and it moved leadership from the proposing broker to another replica. */
  NEW_LEADER_ELECTED(Outcome.REFUSED, true),
  /** The preferred replica cannot be elected, because it is not in the ISR or its broker is not active. */
  PREFERRED_LEADER_NOT_AVAILABLE(Outcome.REFUSED, true),
  /** There is no reassignment to cancel. */
  NO_REASSIGNMENT(Outcome.REFUSED, false),
  /** A reassignment, or its cancellation, would remove the only replicas known to hold all committed records. */
  WOULD_LOSE_DATA(Outcome.REFUSED, true),
  /** The broker is in service, or still holds replicas, so it cannot be unregistered. */
  BROKER_IN_USE(Outcome.REFUSED, true),
  /** The controller moves no replicas, because too many brokers are fenced or a quorum recovery is unfinished. */
  BALANCE_PAUSED(Outcome.REFUSED, true),
  /** This broker does not coordinate the consumer group. */
  NOT_COORDINATOR(Outcome.REFUSED, true),
  /** The group's coordinator is still loading its partition of the offsets topic. */
  COORDINATOR_LOAD_IN_PROGRESS(Outcome.REFUSED, true),
  /** The name is not valid for a consumer group or a group member. */
  INVALID_GROUP_ID(Outcome.REFUSED, false),
  GROUP_ID_NOT_FOUND(Outcome.REFUSED, false),
  /** The member does not belong to the consumer group, or has been removed from it. */
  UNKNOWN_MEMBER_ID(Outcome.REFUSED, false),
  /** The consumer group already has a member with this name. */
  MEMBER_EXISTS(Outcome.REFUSED, false),
  /** Another poll by the same member is in progress, or has superseded this poll. */
  CONCURRENT_POLL(Outcome.REFUSED, false),
  /** The current state of the member or its group does not allow the operation. */
  ILLEGAL_GROUP_STATE(Outcome.REFUSED, false),
  /** The credentials are missing or invalid. */
  AUTHENTICATION_FAILED(Outcome.REFUSED, false),
  /** No ACL allows the operation, or an ACL denies it. */
  NOT_AUTHORIZED(Outcome.REFUSED, false),
  /** A quota is exceeded, or too many authentications have failed. */
  THROTTLED(Outcome.REFUSED, true),
  /** The broker receives more produce requests than it can serve, or more idempotency keys than it can keep. */
  OVERLOADED(Outcome.REFUSED, true),
  /** The cluster's metadata level (metadata version) is too low, or a node does not support the requested level. */
  UNSUPPORTED_LEVEL(Outcome.REFUSED, false),
  /** A user with this name already exists and has a different password. */
  USER_EXISTS(Outcome.REFUSED, false),
  UNKNOWN_USER(Outcome.REFUSED, false),
  /** The change would leave no principal that may alter the cluster. */
  LAST_ADMINISTRATOR(Outcome.REFUSED, false),
  /** The idempotency key, or a producer session's sequence number, was used for a request with different content. */
  IDEMPOTENCY_KEY_REUSED(Outcome.REFUSED, false),
  /** The deadline passed while an earlier request with the same idempotency key was still in progress. */
  IDEMPOTENCY_KEY_IN_USE(Outcome.UNKNOWN, true),
  /** The request was routed before its topic grew or its keys got another encoding; nothing was appended. */
  STALE_PARTITION_COUNT(Outcome.REFUSED, true),
  /** A value does not match the topic's JSON Schema. */
  SCHEMA_VIOLATION(Outcome.REFUSED, false),
  /** The document is not a JSON Schema that brokers can enforce. */
  INVALID_SCHEMA(Outcome.REFUSED, false),
  SCHEMA_NOT_FOUND(Outcome.REFUSED, false),
  /** A topic cannot have a JSON Schema of its own and also be typed. */
  TOPIC_SCHEMA_CONFLICT(Outcome.REFUSED, false),
  /** The cluster setting {@code delete.topic.enable} is false. */
  TOPIC_DELETION_DISABLED(Outcome.REFUSED, false),
  /** More partitions would let new records overtake the unsettled records of an ordered queue. */
  ORDERED_BACKLOG(Outcome.REFUSED, false),
  /** No queue or subscription has this name. */
  QUEUE_NOT_FOUND(Outcome.REFUSED, false),
  /** The name belongs to a consumer group, or to a queue or subscription of another kind or topic. */
  QUEUE_NAME_IN_USE(Outcome.REFUSED, false),
  /** The record of a receipt was released or delivered again, or its queue was repositioned. */
  LEASE_LOST(Outcome.REFUSED, false),
  /** A queue's record cannot be cancelled or made due, because it is leased. */
  RECORD_LEASED(Outcome.REFUSED, false),
  /** A queue's record cannot be cancelled or made due, because it is settled or dead. */
  RECORD_SETTLED(Outcome.REFUSED, false),
  /** A queue's record cannot be cancelled or made due, because the queue cannot read that far at present. */
  RECORD_NOT_REACHED(Outcome.REFUSED, false),
  /** A queue's record is settled, and the queue no longer knows whether a cancellation has settled it. */
  RECORD_OUTCOME_EXPIRED(Outcome.REFUSED, false),
  /** The node setting {@code webhook.allowed.destinations} does not allow the URL. */
  DESTINATION_NOT_ALLOWED(Outcome.REFUSED, false),
  /** A newer producer has taken over the transactional id, or the coordinator has aborted the transaction. */
  PRODUCER_FENCED(Outcome.REFUSED, false),
  /** The state of the transaction does not allow the operation, or the partition or group is not part of it. */
  INVALID_TXN_STATE(Outcome.REFUSED, false),
  /** The producer id does not belong to the transactional id, for example because the id has expired. */
  INVALID_PRODUCER_ID_MAPPING(Outcome.REFUSED, false),
  INVALID_TRANSACTION_TIMEOUT(Outcome.REFUSED, false),
  /** Another transaction with the same id, or on the same offsets, has not ended yet. */
  CONCURRENT_TRANSACTIONS(Outcome.REFUSED, true),
  TRANSACTIONAL_ID_NOT_FOUND(Outcome.REFUSED, false),
  /** An open transaction may still change the committed offset. */
  UNSTABLE_OFFSET_COMMIT(Outcome.REFUSED, true),
  /** The schema registry has no version of this subject. */
  SUBJECT_NOT_FOUND(Outcome.REFUSED, false),
  SUBJECT_VERSION_NOT_FOUND(Outcome.REFUSED, false),
  /** All versions of the subject are already soft-deleted. */
  SUBJECT_SOFT_DELETED(Outcome.REFUSED, false),
  /** A subject must be soft-deleted before it is deleted permanently. */
  SUBJECT_NOT_SOFT_DELETED(Outcome.REFUSED, false),
  VERSION_SOFT_DELETED(Outcome.REFUSED, false),
  VERSION_NOT_SOFT_DELETED(Outcome.REFUSED, false),
  /** A schema for the registry is invalid, or has an invalid type or reference. */
  INVALID_REGISTRY_SCHEMA(Outcome.REFUSED, false),
  INVALID_SUBJECT_VERSION(Outcome.REFUSED, false),
  /** The registry's mode does not allow the change, or an import conflicts with a stored schema. */
  NOT_PERMITTED_IN_MODE(Outcome.REFUSED, false),
  /** Another schema refers to the version that is to be deleted. */
  SCHEMA_REFERENCED(Outcome.REFUSED, false),
  /** The imported version already has the same schema under another id. */
  SCHEMA_ID_MISMATCH(Outcome.REFUSED, false),
  INVALID_SUBJECT(Outcome.REFUSED, false),
  /** A schema, its subject or the registry would exceed a limit. */
  SCHEMA_TOO_LARGE(Outcome.REFUSED, false),
  /** The bucket has not delivered a tiered record in time. */
  REMOTE_STORAGE_UNAVAILABLE(Outcome.REFUSED, true),
  /** A tiered record is being downloaded, and should arrive shortly. */
  REMOTE_READ_PENDING(Outcome.REFUSED, true),
  /** An object in the bucket is missing or corrupt. */
  REMOTE_OBJECT_CORRUPT(Outcome.REFUSED, false),
  /** The topic has {@code read.only}, or belongs to a mirror. */
  TOPIC_READ_ONLY(Outcome.REFUSED, false),
  MIRROR_NOT_FOUND(Outcome.REFUSED, false),
  /** The state of a mirror, of its topics or of its source does not allow the change. */
  MIRROR_CONFLICT(Outcome.REFUSED, false),
  /** A mirror's source is unknown, misconfigured or unreachable, or rejects a request. */
  INVALID_MIRROR_SOURCE(Outcome.REFUSED, false),
  /** An unexpected error that indicates a bug. The response does not expose internal details. */
  INTERNAL(Outcome.UNKNOWN, false),

  // A broker detects the following errors in a client's request. Nodes never send them to each other.

  /** The body is not valid JSON, or has unexpected fields or types. */
  MALFORMED_BODY(Outcome.REFUSED, false),
  /** A key or value is not valid base64. */
  INVALID_BASE64(Outcome.REFUSED, false),
  INVALID_QUERY_PARAMETER(Outcome.REFUSED, false),
  /** A request to delete records specifies an offset that is not committed. */
  INVALID_OFFSET(Outcome.REFUSED, false),
  /** A browser used a host name that is not in {@code http.allowed.hosts}. */
  HOST_NOT_ALLOWED(Outcome.REFUSED, false),
  /** The path or resource does not exist, and no more specific code applies. */
  NOT_FOUND(Outcome.REFUSED, false),
  /** The partition in a path is not a number. */
  MALFORMED_PARTITION(Outcome.REFUSED, false),
  NEGATIVE_PARTITION(Outcome.REFUSED, false),
  /** The topic does not exist. Used where Confluent's REST Proxy returns the Kafka error of this name. */
  UNKNOWN_TOPIC_OR_PARTITION(Outcome.REFUSED, false),
  METHOD_NOT_ALLOWED(Outcome.REFUSED, false),
  /** The client accepts none of the available media types. */
  NOT_ACCEPTABLE(Outcome.REFUSED, false),
  /** The client's Accept header excludes the record format that was chosen when the consumer was created. */
  CONSUMER_FORMAT_MISMATCH(Outcome.REFUSED, false),
  /** The client did not finish its request in time. */
  CLIENT_TOO_SLOW(Outcome.REFUSED, false),
  /** A consumer polls without a subscription or an assignment. */
  NOT_SUBSCRIBED(Outcome.REFUSED, false),
  /** A consumer seeks in a partition that is not assigned to it. */
  PARTITION_NOT_ASSIGNED(Outcome.REFUSED, false),
  /** The request is not from the current generation of its classic group. */
  ILLEGAL_GENERATION(Outcome.REFUSED, false),
  /** The member must join its group again. */
  REBALANCE_IN_PROGRESS(Outcome.REFUSED, false),
  /** The member's protocol type or assignors do not match those of its group. */
  INCONSISTENT_GROUP_PROTOCOL(Outcome.REFUSED, false),
  INVALID_SESSION_TIMEOUT(Outcome.REFUSED, false),
  GROUP_MAX_SIZE_REACHED(Outcome.REFUSED, false),
  /** Another member has taken over the instance id of this static member. */
  FENCED_INSTANCE_ID(Outcome.REFUSED, false),
  /** A member that has not left its group still has this instance id. */
  UNRELEASED_INSTANCE_ID(Outcome.REFUSED, false),
  /** The heartbeat has a wrong epoch, so the member must release its partitions and join again. */
  FENCED_MEMBER_EPOCH(Outcome.REFUSED, false),
  /** The offset request has a wrong epoch; the member can retry after its next heartbeat. */
  STALE_MEMBER_EPOCH(Outcome.REFUSED, false),
  /** The commit may be a delayed request, because its member has since committed on a newer connection. */
  STALE_CONNECTION(Outcome.REFUSED, false),
  UNSUPPORTED_ASSIGNOR(Outcome.REFUSED, false),
  INVALID_REGULAR_EXPRESSION(Outcome.REFUSED, false),
  OFFSET_METADATA_TOO_LARGE(Outcome.REFUSED, false),
  GROUP_SUBSCRIBED_TO_TOPIC(Outcome.REFUSED, false),
  NON_EMPTY_GROUP(Outcome.REFUSED, false),
  /** The producer session has since written with a higher epoch. */
  SESSION_FENCED(Outcome.REFUSED, false),
  /** The request does not have the next sequence number of its producer session. */
  SESSION_SEQUENCE_GAP(Outcome.REFUSED, false),
  /** The producer session has used the sequence number, but too long ago to tell whether the request is a retry. */
  SESSION_SEQUENCE_TOO_OLD(Outcome.UNKNOWN, false),
  /** A leader or coordinator has no memory for a new idempotency key or producer session, and has sent OVERLOADED. */
  TOO_MANY_KEYS(Outcome.REFUSED, true),
  /** The partition does not end at the offset that a conditional write expects. */
  OFFSET_MISMATCH(Outcome.REFUSED, false),
  /** Compaction has removed the record at this offset. */
  RECORD_NOT_FOUND(Outcome.REFUSED, false),
  /** The registry has no schema with this id, guid or content. */
  SCHEMA_ID_NOT_FOUND(Outcome.REFUSED, false),
  SUBJECT_CONFIG_NOT_FOUND(Outcome.REFUSED, false),
  SUBJECT_MODE_NOT_FOUND(Outcome.REFUSED, false),
  /** The schema violates its subject's compatibility level. */
  INCOMPATIBLE_SCHEMA(Outcome.REFUSED, false),
  INVALID_COMPATIBILITY_LEVEL(Outcome.REFUSED, false),
  INVALID_REGISTRY_MODE(Outcome.REFUSED, false),
  RULE_SET_NOT_SUPPORTED(Outcome.REFUSED, false),
  REQUEST_TOO_LARGE(Outcome.REFUSED, false),
  /** The content type, charset or content encoding is not supported. */
  UNSUPPORTED_MEDIA_TYPE(Outcome.REFUSED, false),
  /** The content type of a produce or consumer request is missing or not supported. */
  UNSUPPORTED_V2_MEDIA_TYPE(Outcome.REFUSED, false),
  /** A stored record cannot be represented in the requested format. */
  UNDECODABLE_RECORD(Outcome.REFUSED, false),
  INVALID_FETCH_MIN_BYTES(Outcome.REFUSED, false),
  INVALID_CONSUMER_CONFIG(Outcome.REFUSED, false),
  EMPTY_BODY(Outcome.REFUSED, false),
  /** A produce request in a format with schemas has keys, but no schema for them. */
  KEY_SCHEMA_MISSING(Outcome.REFUSED, false),
  VALUE_SCHEMA_MISSING(Outcome.REFUSED, false),
  /** The text of a schema in a produce request is invalid. */
  INVALID_RECORD_SCHEMA(Outcome.REFUSED, false),
  /** The schema that a produce request selects does not exist, has another type, or cannot be registered. */
  RECORD_SCHEMA_UNAVAILABLE(Outcome.REFUSED, false),
  /** A produced record is older than its topic's {@code retention.ms}, so it could be deleted immediately. */
  RECORD_EXPIRED(Outcome.REFUSED, false),
  /** A batch of records has no entries, too many entries, or invalid entry ids. */
  INVALID_PRODUCE_BATCH(Outcome.REFUSED, false);

  private final Outcome outcome;
  private final boolean retriable;

  ErrorCode(Outcome outcome, boolean retriable) {
    this.outcome = outcome;
    this.retriable = retriable;
  }

  /** Returns whether a request that failed with this error took effect. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns whether the same request may succeed later. */
  public boolean retriable() {
    return retriable;
  }

  /** Returns whether a read has failed only because the bucket has not delivered its records yet. */
  public boolean awaitsBucket() {
    return this == REMOTE_READ_PENDING || this == REMOTE_STORAGE_UNAVAILABLE;
  }

  /** Returns whether the records exist, but the bucket has not delivered them, temporarily or permanently. */
  public boolean isRemoteFailure() {
    return awaitsBucket() || this == REMOTE_OBJECT_CORRUPT;
  }

  public OttlaException exception(String message) {
    return new OttlaException(this, message);
  }
}
