// Generated from TopicConfigs.java by SettingDocsTest with -Dottla.golden=update. Do not edit.

/** @type {Record<string, {description: string, values: string, choices: string[]} | undefined>} */
// prettier-ignore
export const SETTING_DOCS = {
  "cleanup.policy": {
    description: "`delete` removes old segments according to `retention.ms` and `retention.bytes`. `compact` retains the latest record for each key.",
    values: "one or more of delete, compact, separated by commas",
    choices: ["delete", "compact", "delete,compact"],
  },
  "compression.gzip.level": {
    description: "The compression level if `compression.type` is `gzip`. compression.gzip.level has no effect here: brokers compress with a fixed level.",
    values: "an integer from -1 to 9 (level)",
    choices: [],
  },
  "compression.lz4.level": {
    description: "The compression level if `compression.type` is `lz4`. compression.lz4.level has no effect here: brokers compress with a fixed level.",
    values: "an integer from 1 to 17 (level)",
    choices: [],
  },
  "compression.type": {
    description: "The compression of stored record batches. `producer` keeps the producer's compression. `none` and `uncompressed` are equivalent.",
    values: "one of producer, uncompressed, none, gzip, snappy, lz4, zstd",
    choices: ["producer", "uncompressed", "none", "gzip", "snappy", "lz4", "zstd"],
  },
  "compression.zstd.level": {
    description: "The compression level if `compression.type` is `zstd`. compression.zstd.level has no effect here: brokers compress with a fixed level.",
    values: "an integer from -131072 to 22 (level)",
    choices: [],
  },
  "confluent.key.schema.validation": {
    description: "Confluent's name: `true` raises `key.schema.validation` from `none` to `id`.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "confluent.key.subject.name.strategy": {
    description: "Confluent's name, which applies if `key.subject.name.strategy` is `TOPIC_NAME`.",
    values: "one of io.confluent.kafka.serializers.subject.TopicNameStrategy, io.confluent.kafka.serializers.subject.RecordNameStrategy, io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
    choices: ["io.confluent.kafka.serializers.subject.TopicNameStrategy", "io.confluent.kafka.serializers.subject.RecordNameStrategy", "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"],
  },
  "confluent.value.schema.validation": {
    description: "Confluent's name: `true` raises `value.schema.validation` from `none` to `id`.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "confluent.value.subject.name.strategy": {
    description: "Confluent's name, which applies if `value.subject.name.strategy` is `TOPIC_NAME`.",
    values: "one of io.confluent.kafka.serializers.subject.TopicNameStrategy, io.confluent.kafka.serializers.subject.RecordNameStrategy, io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
    choices: ["io.confluent.kafka.serializers.subject.TopicNameStrategy", "io.confluent.kafka.serializers.subject.RecordNameStrategy", "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"],
  },
  "delete.retention.ms": {
    description: "The minimum time for which a compacted topic retains a tombstone (a key without a value), or a transaction marker whose records are gone.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "errors.deadletterqueue.group.enable": {
    description: "Whether share groups may use the topic for dead letters. errors.deadletterqueue.group.enable has no effect here: a share group can use any topic on which its owner has WRITE.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "file.delete.delay.ms": {
    description: "How long the files of deleted segments remain on disk, so that reads in progress can finish.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "flush.messages": {
    description: "With `durability=interval` or `os`, the number of unflushed records that triggers a flush (fsync). With `sync`, records are always flushed before they are acknowledged.",
    values: "an integer of at least 1 (records)",
    choices: [],
  },
  "flush.ms": {
    description: "With `durability=interval` or `os`, the maximum time before records are flushed (fsync), checked once per second. With `sync`, records are always flushed before they are acknowledged.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "follower.replication.throttled.replicas": {
    description: "The replicas that Kafka throttles at the follower. follower.replication.throttled.replicas has no effect here: brokers throttle every replica that is being added or rebuilt.",
    values: "`*`, or pairs of `partition:broker` separated by commas, in at most 32767 characters",
    choices: [],
  },
  "idempotency.max.keys": {
    description: "The maximum number of idempotency keys that a partition stores. Beyond it, the partition evicts the oldest key of the user with the most keys. The default does not apply to keys within `idempotency.min.window.ms`.",
    values: "an integer from 1 to 2147483647 (keys)",
    choices: [],
  },
  "idempotency.window.ms": {
    description: "How long after a request with an `Idempotency-Key` a retry is recognized.",
    values: "an integer of at least 1 (milliseconds)",
    choices: [],
  },
  "index.interval.bytes": {
    description: "The number of log bytes between two entries of the offset index.",
    values: "an integer from 0 to 2147483647 (bytes)",
    choices: [],
  },
  "key.format": {
    description: "How a key that is a JSON string is stored: `text` without quotes, `json` with them. From metadata level 6, a new topic gets `text` unless it is created with `json`. The value cannot be changed.",
    values: "one of text, json",
    choices: ["text", "json"],
  },
  "key.schema.validation": {
    description: "With `id`, each key needs the schema id of a live version of its subject. With `full`, it must also decode completely. With either, the broker encodes and decodes JSON.",
    values: "one of none, id, full",
    choices: ["none", "id", "full"],
  },
  "key.schema.version": {
    description: "The version of their subject with which the broker encodes keys. With a number, a new version does not change their bytes and partitions. If it is not set when `TOPIC-key` gets a new version, the controller sets it to the previous one.",
    values: "latest or a version number",
    choices: [],
  },
  "key.subject.name.strategy": {
    description: "The subject of a key: `TOPIC-key`, the record's full name, or `TOPIC-` and that name.",
    values: "one of TOPIC_NAME, RECORD_NAME, TOPIC_RECORD_NAME",
    choices: ["TOPIC_NAME", "RECORD_NAME", "TOPIC_RECORD_NAME"],
  },
  "leader.replication.throttled.replicas": {
    description: "The replicas that Kafka throttles at the leader. leader.replication.throttled.replicas has no effect here: brokers throttle every replica that is being added or rebuilt.",
    values: "`*`, or pairs of `partition:broker` separated by commas, in at most 32767 characters",
    choices: [],
  },
  "local.retention.bytes": {
    description: "The size limit of a tiered partition on the local disk. Only uploaded segments are deleted.",
    values: "an integer of at least -2 (bytes; -1 for no limit, -2 for retention.bytes)",
    choices: [],
  },
  "local.retention.ms": {
    description: "The retention time of a tiered partition on the local disk. Only uploaded segments are deleted.",
    values: "an integer of at least -2 (milliseconds; -1 for no limit, -2 for retention.ms)",
    choices: [],
  },
  "max.compaction.lag.ms": {
    description: "The maximum time that a record remains uncompacted. When a record reaches this age, the log is compacted regardless of its dirty ratio.",
    values: "an integer of at least 1 (milliseconds)",
    choices: [],
  },
  "max.decompressed.message.bytes": {
    description: "The maximum size of a record after decompression. max.decompressed.message.bytes has no effect here: Ottla limits the size of whole batches instead.",
    values: "2147483639, because Ottla limits the size of whole batches instead",
    choices: [],
  },
  "max.message.bytes": {
    description: "The maximum size of a record batch.",
    values: "an integer from 164 to 2147483647 (bytes; a record without key and value takes 164)",
    choices: [],
  },
  "message.downconversion.enable": {
    description: "Whether Kafka 3 converts records for old consumers. message.downconversion.enable has no effect here: records always have format version 2.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "message.format.version": {
    description: "The record format that Kafka 3 writes. message.format.version has no effect here: records always have format version 2.",
    values: "a Kafka version such as 3.0-IV1",
    choices: [],
  },
  "message.timestamp.after.max.ms": {
    description: "The maximum time by which a record's timestamp may be ahead of the broker's clock.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "message.timestamp.before.max.ms": {
    description: "The maximum time by which a record's timestamp may be behind the broker's clock.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "message.timestamp.type": {
    description: "Whether a record's timestamp is set by the producer or is the time at which the leader appends it.",
    values: "one of CreateTime, LogAppendTime",
    choices: ["CreateTime", "LogAppendTime"],
  },
  "min.cleanable.dirty.ratio": {
    description: "The dirty ratio that triggers compaction: the fraction of the cleanable log that is not yet compacted.",
    values: "a number from 0 to 1",
    choices: [],
  },
  "min.compaction.lag.ms": {
    description: "The minimum age of a record before it can be compacted. Takes precedence over `max.compaction.lag.ms`.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "min.insync.replicas": {
    description: "The minimum number of in-sync replicas that an `acks=all` write requires. It is capped at the partition's number of replicas.",
    values: "an integer from 1 to 2147483647 (replicas)",
    choices: [],
  },
  "preallocate": {
    description: "Whether a new segment file is preallocated at its full size. preallocate has no effect here: files grow as records are written.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "read.only": {
    description: "Whether the leaders reject all writes of clients. Open transactions can still end.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "remote.backup.enable": {
    description: "Whether the bucket holds a copy of a compacted topic, for a restore. Disabling deletes the copy.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "remote.copy.lag.bytes": {
    description: "The amount of newer data after which Kafka uploads a segment. remote.copy.lag.bytes has no effect here: Ottla does not postpone uploads.",
    values: "an integer of at least -1 (bytes)",
    choices: [],
  },
  "remote.copy.lag.ms": {
    description: "The age at which Kafka uploads a segment. remote.copy.lag.ms has no effect here: Ottla does not postpone uploads.",
    values: "an integer of at least -1 (milliseconds)",
    choices: [],
  },
  "remote.flush.ms": {
    description: "How long a stable record may wait for its upload or copy. A restore loses about this much.",
    values: "an integer of at least 1 (milliseconds)",
    choices: [],
  },
  "remote.log.copy.disable": {
    description: "Whether the uploads of a tiered topic are suspended. Remote records stay readable.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "remote.log.delete.on.disable": {
    description: "Whether `remote.storage.enable` may be disabled or reset, which deletes the remote records.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "remote.recovery.accept.loss": {
    description: "Whether writes, unclean elections and the end of a quorum recovery proceed before the topic is compared with the bucket, which can lose uploaded records, and whether a new leader starts without its producer state if it cannot load that state. Each recovery resets this setting.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "remote.storage.enable": {
    description: "Whether older records move to the bucket. Not for compacted topics. The cluster default is copied to new topics, and does not change existing ones.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "replica.balance.enable": {
    description: "Whether the controller may move the topic's replicas to balance load or racks. Lost replicas are replaced regardless. A manual assignment sets `false`.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "retention.bytes": {
    description: "The size limit of a partition. The oldest segment is deleted if the remaining segments total at least this size.",
    values: "an integer of at least -1 (bytes; -1 for no limit)",
    choices: [],
  },
  "retention.ms": {
    description: "The retention time. A segment is deleted when all of its records are older than this.",
    values: "an integer of at least -1 (milliseconds; -1 for no limit)",
    choices: [],
  },
  "retention.queue.grace.ms": {
    description: "How much longer `retention.ms` and compaction keep a record that a queue or subscription has not settled.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "segment.bytes": {
    description: "The segment size at which the log rolls to a new segment. A larger batch gets its own segment.",
    values: "an integer from 1024 to 2147483647 (bytes)",
    choices: [],
  },
  "segment.index.bytes": {
    description: "The index size at which the log rolls to a new segment.",
    values: "an integer from 4 to 2147483647 (bytes)",
    choices: [],
  },
  "segment.jitter.ms": {
    description: "The maximum jitter subtracted from `segment.ms`. The jitter differs from segment to segment.",
    values: "an integer of at least 0 (milliseconds)",
    choices: [],
  },
  "segment.ms": {
    description: "The maximum time that a segment spans before the log rolls to a new segment.",
    values: "an integer of at least 1 (milliseconds)",
    choices: [],
  },
  "unclean.leader.election.enable": {
    description: "Whether a replica that may lack acknowledged records can be elected leader as a last resort.",
    values: "true or false",
    choices: ["true", "false"],
  },
  "unclean.recovery": {
    description: "Whether the last known leader can be elected when no replica is known to hold all committed records. An empty value means `none` with `durability=sync`, and `last-known-leader` otherwise.",
    values: "one of nothing, none, last-known-leader",
    choices: ["", "none", "last-known-leader"],
  },
  "value.schema.validation": {
    description: "With `id`, each value needs the schema id of a live version of its subject. With `full`, it must also decode completely. With either, the broker encodes and decodes JSON.",
    values: "one of none, id, full",
    choices: ["none", "id", "full"],
  },
  "value.subject.name.strategy": {
    description: "The subject of a value: `TOPIC-value`, the record's full name, or `TOPIC-` and that name.",
    values: "one of TOPIC_NAME, RECORD_NAME, TOPIC_RECORD_NAME",
    choices: ["TOPIC_NAME", "RECORD_NAME", "TOPIC_RECORD_NAME"],
  },
};
