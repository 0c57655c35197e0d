openapi: 3.1.0
info:
  title: Ottla
  version: v2 and v3
  description: |-
    A log cluster in Apache Kafka's architecture that speaks plain HTTP. Start with **Records**: open an operation, press *Try it out*,
    then *Execute*. Every example works as it is, from the top of the page to its end.

    Any broker answers any request: what another broker leads is forwarded. Errors always look like
    `{"error_code":40401,"message":"Topic orders not found.","outcome":"refused"}`. Every path also works with a trailing slash, and `/v3` also as `/kafka/v3`.
    This is what clients of Confluent's REST proxy get; other listeners may talk as Strimzi's bridge or Redpanda's proxy.
    `/livez` says whether this broker lives, `/readyz` whether it should be sent requests.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0.txt
tags:
  - name: Records
    description: 'Create a topic, write to it, read it.'
  - name: Consumers
    description: 'Groups that share the partitions of topics, and remember how far they are. Any broker serves any consumer.'
  - name: Partitions
    description: 'How a topic is spread over brokers: look, move, elect leaders.'
  - name: Settings
    description: 'Retention, compaction and whatever else can be set.'
  - name: Topics
    description: 'List, describe, grow, delete.'
  - name: Brokers
    description: 'The cluster and its brokers, and how a broker leaves it.'
  - name: Security
    description: 'Who may do what, and how much of it.'
  - name: Metadata
    description: 'Topics, partitions and brokers in short, as the v2 dialect of Kafka''s REST proxies has them.'
components:
  parameters:
    cluster: {in: path, name: cluster, description: 'The cluster''s id, as `GET /v3/clusters` tells it.'}
    topic: {in: path, name: topic, description: 'The topic''s name.', example: 'orders'}
    partition: {in: path, name: partition, description: 'The partition''s number, from 0.', example: '0'}
    group: {in: path, name: group, description: 'The consumer group''s name; the first consumer makes it.', example: 'readers'}
    instance: {in: path, name: instance, description: 'The consumer''s name in its group.', example: 'reader-1'}
    consumer: {in: path, name: consumer, description: 'The consumer''s name in its group.', example: 'reader-1'}
    broker: {in: path, name: broker, description: 'A broker''s id.', example: '101'}
    user: {in: path, name: user, description: 'The user''s name.', example: 'alice'}
    key: {in: path, name: key, description: 'The key''s id.', example: '5f1d9a20c4e83b77'}
    name: {in: path, name: name, description: 'A setting''s name.', example: 'retention.ms'}
    acks:
      in: query
      name: acks
      description: 'What to wait for: `all` in-sync replicas, only the leader (`1`), or nothing (`0`).'
      schema: {type: string, enum: [all, '1', '0'], default: all}
    timeout:
      in: query
      name: timeout
      description: 'Milliseconds after which a record is reported with an unknown outcome (50003).'
      schema: {type: integer, format: int32, minimum: 1}
    async:
      in: query
      name: async
      description: '`true` hands the records over and answers 204 without results.'
      schema: {type: boolean, default: false}
    textKeys:
      in: query
      name: text_keys
      description: '`true` stores a string key of the JSON format without its quotes, as the text format does.'
      schema: {type: boolean, default: false}
    ofTopic:
      in: query
      name: topic
      description: 'Only this topic.'
      schema: {type: string}
    ofPartition:
      in: query
      name: partition
      description: 'Only this partition of `topic`.'
      schema: {type: integer, format: int32, minimum: 0}
    aclResourceType: {in: query, name: resource_type, description: 'A kind of resource, or `ANY`.', schema: {type: string, enum: [ANY, TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, USER]}, example: 'TOPIC'}
    aclResourceName: {in: query, name: resource_name, description: 'The name that the entry has.', schema: {type: string}}
    aclPatternType: {in: query, name: pattern_type, description: '`MATCH` finds the entries that stand for `resource_name`, also by its beginning.', schema: {type: string, enum: [ANY, LITERAL, PREFIXED, MATCH]}, example: 'ANY'}
    aclPrincipal: {in: query, name: principal, description: 'Such as `User:alice`.', schema: {type: string}}
    aclHost: {in: query, name: host, description: 'The address that the entry has.', schema: {type: string}}
    aclOperation: {in: query, name: operation, description: 'An operation, or `ANY`.', schema: {type: string, enum: [ANY, ALL, READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE]}, example: 'ANY'}
    aclPermission: {in: query, name: permission, description: 'What the entry says, or `ANY`.', schema: {type: string, enum: [ANY, ALLOW, DENY]}, example: 'ANY'}
  requestBodies:
    setConsumerGroupOffsets:
      content: {application/json: {example: {"offsets":[{"topic_name":"orders","partition_id":0,"offset":40}]}}}
    createAcl: {content: {application/json: {example: {"resource_type":"TOPIC","resource_name":"orders","pattern_type":"LITERAL","principal":"User:alice","host":"*","operation":"READ","permission":"ALLOW"}}}}
    createAcls: {content: {application/json: {example: {"data":[{"resource_type":"GROUP","resource_name":"readers","pattern_type":"PREFIXED","principal":"User:alice","host":"*","operation":"READ","permission":"ALLOW"}]}}}}
    createUser: {content: {application/json: {example: {"user_name":"carol","password":"a phrase of some words"}}}}
    changeUser: {content: {application/json: {example: {"is_enabled":true}}}}
    setPassword: {content: {application/json: {example: {"password":"another phrase of words"}}}}
    createApiKey: {content: {application/json: {example: {"user_name":"alice","description":"nightly import","lifetime_ms":7776000000}}}}
    alterQuotas: {content: {application/json: {example: {"data":[{"user_name":"alice","name":"producer_byte_rate","value":1048576},{"user_name":"alice","name":"request_rate","value":null}]}}}}
    upgradeFeatures: {content: {application/json: {example: {"validate_only":true}}}}
    createTopicShort: {content: {application/json: {example: {"topic_name":"orders"}}}}
    createTopic:
      content:
        application/json:
          examples:
            counts: {summary: 'Three partitions', value: {"topic_name":"orders","partitions_count":3}}
            everything: {summary: 'With settings', value: {"topic_name":"payments","partitions_count":3,"replication_factor":-1,"configs":[{"name":"retention.ms","value":86400000}],"validate_only":true}}
            assigned: {summary: 'On brokers of your choice', value: {"topic_name":"placed","replicas_assignments":{"0":[101,102,103],"1":[102,103,101]},"validate_only":true}}
    deleteRecords:
      content:
        application/json:
          examples:
            some: {summary: 'Those before an offset', value: {"before_offset":1}}
            all: {summary: 'All that are there', value: {"before_offset":-1}}
    reassignPartition: {content: {application/json: {example: {"replicas":[103,102,101]}}}}
    reassignPartitions:
      content:
        application/json:
          examples:
            move: {summary: 'Move', value: {"reassignments":[{"topic_name":"orders","partition_id":0,"replicas":[101,102,103]}]}}
            cancel: {summary: 'Stop moving', value: {"reassignments":[{"topic_name":"orders","partition_id":0,"replicas":null}]}}
    electLeader:
      content:
        application/json:
          examples:
            preferred: {summary: 'The first replica, where it is in sync', value: {"election_type":"PREFERRED"}}
            unclean: {summary: 'Whoever is there, where nobody else can', value: {"election_type":"UNCLEAN"}}
    electTopicLeaders:
      content:
        application/json:
          examples:
            preferred: {summary: 'The first replica, where it is in sync', value: {"election_type":"PREFERRED"}}
            unclean: {summary: 'Whoever is there, where nobody else can', value: {"election_type":"UNCLEAN"}}
    electLeaders: {content: {application/json: {example: {"election_type":"PREFERRED"}}}}
    setTopicConfig: {content: {application/json: {example: {"value":"86400000"}}}}
    alterTopicConfigs:
      content:
        application/json:
          examples:
            set: {summary: 'Set one, reset another', value: {"data":[{"name":"retention.ms","value":"86400000"},{"name":"cleanup.policy","operation":"DELETE"}]}}
            checked: {summary: 'Only check', value: {"data":[{"name":"min.insync.replicas","value":1}],"validate_only":true}}
    setClusterConfig: {content: {application/json: {example: {"value":"86400000"}}}}
    alterClusterConfigs: {content: {application/json: {example: {"data":[{"name":"num.partitions","value":3},{"name":"log.retention.ms","operation":"DELETE"}]}}}}
    growTopic: {content: {application/json: {example: {"partitions_count":6}}}}
    Produce:
      required: true
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ProduceRequest'}
          examples:
            keyed: {summary: 'Two records with keys', value: {"records":[{"key":"user-7","value":{"amount":12}},{"key":"user-8","value":{"amount":3}}]}}
            everything: {summary: 'All a record can have', value: {"records":[{"key":"user-7","value":{"amount":12},"partition":0,"timestamp":1700000000000,"headers":{"trace":"abc","empty":null}}]}}
            tombstone: {summary: 'Delete a key from a compacted topic', value: {"records":[{"key":"user-8","value":null}]}}
        application/vnd.kafka.json.v2+json:
          schema: {$ref: '#/components/schemas/ProduceRequest'}
          example: {"records":[{"key":"user-7","value":{"amount":12}}]}
        application/vnd.kafka.binary.v2+json:
          schema: {$ref: '#/components/schemas/ProduceRequest'}
          example: {"records":[{"key":"dXNlci03","value":"aGVsbG8="}]}
        application/vnd.kafka.text.v2+json:
          schema: {$ref: '#/components/schemas/ProduceRequest'}
          example: {"records":[{"key":"user-7","value":"hello"}]}
  headers:
    RetryAfter: {description: 'Seconds after which the same request may succeed.', schema: {type: integer, format: int32}}
    StartOffset: {description: 'With record batches: the offset that was asked for. The first batch may begin before it.', schema: {type: integer, format: int64}}
    NextOffset: {description: 'Where to read on.', required: true, schema: {type: integer, format: int64}}
    HighWatermark: {description: 'The end of what can be read.', required: true, schema: {type: integer, format: int64}}
    LogStartOffset: {description: 'The first offset still there.', required: true, schema: {type: integer, format: int64}}
    TopicId: {description: 'The topic''s id. One that is deleted and made again has another id, and offsets of its own.', required: true, schema: {type: string, format: uuid}}
    ConsumerWarning: {description: 'A part of the request that has no effect or matches nothing yet, or a session that expired.', schema: {type: string}}
    OffsetReset: {description: 'The positions that were outside their logs and that this poll has reset, such as `orders-0;from=2;to=10`, separated by commas.', schema: {type: string}}
    PollId: {description: 'Identifies this response, for the parameter `last_poll_id` of the next poll. Absent while a broker of an earlier release coordinates the group.', schema: {type: string}}
    GroupGeneration: {description: 'Which assignment of partitions the consumer had; it grows with each change.', required: true, schema: {type: integer, format: int64}}
    Warning: {description: 'For each setting given that is stored and has no effect, why.', schema: {type: string}}
    Link: {description: 'The URL to read on at, with `rel="next"`.', required: true, schema: {type: string}}
    NextCursor: {description: 'Where to read on in each partition, for the parameter `cursor`.', required: true, schema: {type: string}}
    UnavailablePartitions: {description: 'Partitions that could not be read now, most often for want of a leader. The cursor has them where they were.', schema: {type: string}}
    Location: {description: 'URL of what was created.', required: true, schema: {type: string, format: uri}}
  schemas:
    CreateConsumerRequest:
      type: object
      description: 'Other settings of Kafka''s consumers have no effect and cause a `Warning`. Misspelled settings are rejected.'
      properties:
        name: {type: string, description: 'Made up when absent.'}
        format: {type: string, enum: [binary, json, text, auto], default: binary, description: 'How its polls write keys and values.'}
        auto.offset.reset: {type: string, default: latest, description: 'Where it begins where its group has no offset: `earliest`, `latest`, `none`, or `by_duration:PT1H`.'}
        trimmed.offset.reset: {type: string, description: 'The policy if the records at the consumer''s position were deleted. The default is the value of `auto.offset.reset`.'}
        max.poll.records: {type: integer, format: int32, minimum: 1, description: 'The most records that a poll returns.'}
        session.timeout.ms: {type: integer, format: int32, minimum: 1, description: 'How long the consumer keeps its partitions without a request, within the range that the cluster allows.'}
        max.poll.interval.ms: {type: integer, format: int32, minimum: 1, description: 'The same as `session.timeout.ms`. The larger value applies.'}
        auto.commit.enable: {type: boolean, default: true, description: 'Whether a poll commits what the one before it delivered.'}
        fetch.min.bytes: {type: integer, format: int32, default: 1, description: 'A poll is answered as soon as there is this much.'}
        consumer.request.timeout.ms: {type: integer, format: int32, default: 1000, description: 'How long a poll waits that does not say it.'}
    SubscriptionRequest:
      type: object
      description: 'One of the two.'
      properties:
        topics: {type: array, items: {type: string}, description: 'Names; the topics need not exist yet.'}
        topic_pattern: {type: string, description: 'A regular expression for whole names.'}
    PartitionsRequest:
      type: object
      required: [partitions]
      properties:
        partitions: {type: array, items: {$ref: '#/components/schemas/AssignedPartition'}}
    CommitRequest:
      type: object
      properties:
        offsets: {type: array, items: {$ref: '#/components/schemas/OffsetToCommit'}}
    OffsetToCommit:
      type: object
      required: [topic, partition]
      properties:
        topic: {type: string}
        partition: {type: integer, format: int32}
        offset: {type: integer, format: int64, description: 'Of a consumer: the last record it has worked through. Of a group without consumers: where to read on.'}
        next_offset: {type: integer, format: int64, description: 'Instead of `offset`: where to read on.'}
        expected_offset: {type: integer, format: int64, minimum: -1, description: 'Commits only if this is the committed offset, as `GET` returns it. -1 expects that there is none.'}
        metadata: {type: [string, 'null'], description: 'Told with the offset.'}
    SeekRequest:
      type: object
      description: 'At least one of the two.'
      properties:
        offsets: {type: array, items: {$ref: '#/components/schemas/SeekOffset'}}
        timestamps: {type: array, items: {$ref: '#/components/schemas/SeekTime'}}
    SeekOffset:
      type: object
      required: [topic, partition, offset]
      properties:
        topic: {type: string}
        partition: {type: integer, format: int32}
        offset: {type: integer, format: int64}
    SeekTime:
      type: object
      required: [topic, partition, timestamp]
      properties:
        topic: {type: string}
        partition: {type: integer, format: int32}
        timestamp: {type: [integer, string], format: int64, description: 'Milliseconds since 1970, or a time such as 2026-12-31T23:59:59Z.'}
    Error:
      type: object
      required: [error_code, message, outcome]
      properties:
        error_code: {type: integer, format: int32, description: 'The HTTP status, or a number of five digits that begins with it.'}
        message: {type: string, description: 'What is wrong, and what helps.'}
        outcome: {$ref: '#/components/schemas/Outcome'}
        request_id: {type: string, description: 'With 500: what the broker''s log has it under.'}
        topic: {type: string, description: 'With 422 of a read: where the record is that cannot be shown.'}
        partition: {type: integer, format: int32}
        offset: {type: integer, format: int64}
    Outcome:
      type: string
      enum: [refused, unknown]
      description: '`refused`: certainly nothing was changed. `unknown`: nobody knows; look before you repeat it.'
    ProduceError:
      type: object
      description: 'Nothing was written, or nobody knows. `offsets` is there when records were judged one by one.'
      required: [error_code, message, outcome]
      properties:
        error_code: {type: integer, format: int32, description: 'The HTTP status, or a number of five digits that begins with it.'}
        message: {type: string, description: 'What is wrong, and what helps.'}
        outcome: {$ref: '#/components/schemas/Outcome'}
        request_id: {type: string, description: 'With 500: what the broker''s log has it under.'}
        offsets: {type: array, items: {$ref: '#/components/schemas/ProduceResult'}}
        key_schema_id: {type: [integer, 'null'], format: int32}
        value_schema_id: {type: [integer, 'null'], format: int32}
    ProduceRequest:
      type: object
      required: [records]
      properties:
        records: {type: array, minItems: 1, items: {$ref: '#/components/schemas/ProduceRecord'}}
    ProduceRecord:
      type: object
      properties:
        key: {description: 'Any JSON value (json), a base64 string (binary) or a string (text); null or absent for no key. Equal values are one key, whatever their spelling, and go to one partition.'}
        value: {description: 'As the key. Null or absent writes a tombstone.'}
        partition: {type: [integer, 'null'], format: int32, description: 'Where to write it; without it the key decides, or chance.'}
        timestamp: {type: [integer, string, 'null'], format: int64, description: 'Milliseconds since 1970, or a time such as 2026-12-31T23:59:59Z; the time of arrival when absent.'}
        headers:
          description: 'An array with values in base64, or an object of names and texts.'
          oneOf:
            - {type: array, items: {$ref: '#/components/schemas/ProducedHeader'}}
            - {type: object, additionalProperties: {type: [string, 'null']}}
            - {type: 'null'}
    ProducedHeader:
      type: object
      required: [key]
      properties:
        key: {type: string}
        value: {type: [string, 'null']}
        value_encoding: {type: string, enum: [base64, text], default: base64, description: 'How `value` is written.'}
    RecordHeader:
      type: object
      required: [key]
      properties:
        key: {type: string}
        value: {type: [string, 'null'], description: 'Base64.'}
    ProduceRecordRequest:
      type: object
      description: 'A record in the v3 dialect.'
      properties:
        partition_id: {type: [integer, 'null'], format: int32, description: 'Where to write it; without it the key decides, or chance.'}
        key: {$ref: '#/components/schemas/ProducePart'}
        value: {$ref: '#/components/schemas/ProducePart'}
        timestamp: {type: [integer, string, 'null'], description: 'A time such as 2026-12-31T23:59:59Z, or milliseconds since 1970; the time of arrival when absent.'}
        headers: {type: [array, 'null'], items: {$ref: '#/components/schemas/ProducePartHeader'}}
    ProducePart:
      type: object
      properties:
        type: {type: string, enum: [JSON, STRING, BINARY], default: JSON}
        data: {description: 'Any JSON value, a string, or a base64 string; null or absent for none.'}
    ProducePartHeader:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {type: [string, 'null'], description: 'Base64.'}
    ProduceBatchRequest:
      type: object
      required: [entries]
      properties:
        entries: {type: array, minItems: 1, items: {$ref: '#/components/schemas/ProduceBatchEntry'}}
    ProduceBatchEntry:
      type: object
      required: [id]
      properties:
        id: {type: string, minLength: 1, maxLength: 80, description: 'Another one for each entry.'}
        partition_id: {type: [integer, 'null'], format: int32}
        key: {$ref: '#/components/schemas/ProducePart'}
        value: {$ref: '#/components/schemas/ProducePart'}
        timestamp: {type: [integer, string, 'null']}
        headers: {type: [array, 'null'], items: {$ref: '#/components/schemas/ProducePartHeader'}}
    ProduceReport:
      description: 'What became of one record.'
      oneOf: [{$ref: '#/components/schemas/WrittenRecord'}, {$ref: '#/components/schemas/FailedRecord'}]
    ProduceResponse:
      type: object
      required: [offsets, key_schema_id, value_schema_id]
      properties:
        offsets: {type: array, description: 'One entry per record, in the order of the request.', items: {$ref: '#/components/schemas/ProduceResult'}}
        key_schema_id: {type: [integer, 'null'], format: int32, description: 'Always null.'}
        value_schema_id: {type: [integer, 'null'], format: int32, description: 'Always null.'}
    ProduceResult:
      type: object
      required: [partition, offset, error_code, error]
      properties:
        partition: {type: [integer, 'null'], format: int32}
        offset: {type: [integer, 'null'], format: int64, description: 'Null when it was not written.'}
        error_code: {type: [integer, 'null'], format: int32, description: 'Null when it was written.'}
        error: {type: [string, 'null']}
        message: {type: string, description: 'The same as `error`; absent when it was written.'}
        outcome: {$ref: '#/components/schemas/Outcome'}
    Record:
      type: object
      required: [topic, key, value, partition, offset, timestamp]
      properties:
        topic: {type: string}
        key: {description: 'Null for no key.'}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        value: {description: 'Null for a tombstone.'}
        value_encoding: {$ref: '#/components/schemas/Encoding'}
        partition: {type: integer, format: int32}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, description: 'Milliseconds since 1970.'}
        headers: {type: array, description: 'Absent when there are none.', items: {$ref: '#/components/schemas/RecordHeader'}}
    Encoding: {type: string, enum: [text, base64], description: 'In the automatic format: what is written here as a string because it is no JSON. Absent for JSON.'}
    RecordList: {type: array, items: {$ref: '#/components/schemas/Record'}}
  responses:
    BadRequest:
      description: 'Cannot be understood (400): malformed JSON, wrong types, unknown fields, a bad query parameter. Or refused by the cluster (40002): for instance the topic exists, or there are fewer brokers than replicas.'
      content: {application/json: {example: {error_code: 400, message: 'Malformed JSON at line 1, column 12: ''NaN'' is not expected.', outcome: refused}}}
    NotFound:
      description: 'No such topic (40401, 40403), partition (40402), or whatever else the path names (404).'
      content: {application/json: {example: {error_code: 40401, message: 'Topic orders not found.', outcome: refused}}}
    NotAcceptable:
      description: 'The Accept header allows nothing that can be given.'
      content: {application/json: {example: {error_code: 406, message: 'This path answers with application/json, which the Accept header does not allow.', outcome: refused}}}
    Unauthenticated:
      description: 'The cluster wants to know who calls: log in as `WWW-Authenticate` says (40101).'
      content: {application/json: {example: {error_code: 40101, message: 'Log in to use this API.', outcome: refused}}}
    Unauthorized:
      description: 'No access control list allows this (40301). A topic that may not be seen is answered like one that does not exist.'
      content: {application/json: {example: {error_code: 40301, message: 'Not authorized: this needs WRITE on topic orders.', outcome: refused}}}
    Throttled:
      description: 'A quota is used up, or too many logins have failed (42901); the broker gets more produces than it can serve (42902).'
      headers:
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
      content: {application/json: {example: {error_code: 42901, message: 'The quota producer_byte_rate is used up. Try again in 3 s.', outcome: refused}}}
    TooSlow:
      description: 'The body took too long to arrive.'
      content: {application/json: {example: {error_code: 408, message: 'The request body could not be read.', outcome: refused}}}
    Conflict:
      description: 'Not as things are now (40901): the preferred leader is not in sync, only brokers that would be removed hold everything, the broker is in service.'
      content: {application/json: {example: {error_code: 40901, message: 'Broker 103 is in service; decommission it, then stop it.', outcome: refused}}}
    ConsumerConflict:
      description: 'The name is taken (40902). Or the consumer, or its group, is not in a state for this (40903): it reads nothing yet, the partition is not its own, another poll is under way, others in the group still read, its position is outside the log and its reset policy is `none`, the committed offset is not the expected one.'
      content: {application/json: {example: {error_code: 40903, message: 'No current assignment for partition orders-7.', outcome: refused}}}
    UndecodableInPoll:
      description: 'The first record cannot be shown in the consumer''s format. `topic`, `partition` and `offset` say which; the consumer stays before it.'
      headers: {Offset-Reset: {$ref: '#/components/headers/OffsetReset'}}
      content: {application/json: {example: {error_code: 422, message: 'value deserialization error for format json at offset 7. To see every record, ask for application/vnd.ottla.auto.v2+json in the Accept header; to go on without this one, seek to offset 8.', outcome: refused, topic: 'orders', partition: 0, offset: 7}}}
    Trimmed:
      description: 'The offset lies before the log start (41001); read on at `Log-Start-Offset`.'
      headers:
        Log-Start-Offset: {$ref: '#/components/headers/LogStartOffset'}
        High-Watermark: {$ref: '#/components/headers/HighWatermark'}
      content: {application/json: {example: {error_code: 41001, message: 'Offset 3 was removed; read from 5 (offset=earliest) to 43 (offset=latest).', outcome: refused}}}
    TooLarge:
      description: 'The body or the number of records is over the limit.'
      content: {application/json: {example: {error_code: 413, message: 'A request may hold 10000 records.', outcome: refused}}}
    UnsupportedType:
      description: 'The Content-Type is none of those listed, or names a charset that is not known.'
      content: {application/json: {example: {error_code: 415, message: 'Content-Type must be application/json.', outcome: refused}}}
    OutOfRange:
      description: 'The offset lies beyond the end and no waiting was asked for (41601).'
      headers:
        Log-Start-Offset: {$ref: '#/components/headers/LogStartOffset'}
        High-Watermark: {$ref: '#/components/headers/HighWatermark'}
      content: {application/json: {example: {error_code: 41601, message: 'Offset 99 is beyond the end; read from 5 (offset=earliest) to 43 (offset=latest).', outcome: refused}}}
    Incomplete:
      description: 'Understood, but something is missing or makes no sense (422), or the body is empty or a topic''s name illegal (42206).'
      content: {application/json: {example: {error_code: 422, message: 'The records are missing or empty.', outcome: refused}}}
    Undecodable:
      description: 'The first record cannot be shown in the format asked for. `topic`, `partition` and `offset` say which; `Next-Offset` and `Link` lead past it, the automatic format shows it.'
      headers:
        Next-Offset: {$ref: '#/components/headers/NextOffset'}
        High-Watermark: {$ref: '#/components/headers/HighWatermark'}
        Log-Start-Offset: {$ref: '#/components/headers/LogStartOffset'}
        Topic-Id: {$ref: '#/components/headers/TopicId'}
        Link: {$ref: '#/components/headers/Link'}
      content: {application/json: {example: {error_code: 422, message: 'value deserialization error for format json at offset 7. To see every record, ask for application/vnd.ottla.auto.v2+json in the Accept header; to go on without this one, read from offset 8.', outcome: refused, topic: 'orders', partition: 0, offset: 7}}}
    TrimmedInTopic:
      description: 'A partition''s position lies before its log start (41001). `Next-Cursor` and `Link` go on at the first record that is left.'
      headers:
        Next-Cursor: {$ref: '#/components/headers/NextCursor'}
        Topic-Id: {$ref: '#/components/headers/TopicId'}
        Link: {$ref: '#/components/headers/Link'}
      content: {application/json: {example: {error_code: 41001, message: 'Offset 3 of partition 0 was removed; the cursor of this answer goes on at 5.', outcome: refused}}}
    OutOfRangeInTopic:
      description: 'A partition''s position lies beyond its end (41601): records were lost. `Next-Cursor` and `Link` go on at the end.'
      headers:
        Next-Cursor: {$ref: '#/components/headers/NextCursor'}
        Topic-Id: {$ref: '#/components/headers/TopicId'}
        Link: {$ref: '#/components/headers/Link'}
      content: {application/json: {example: {error_code: 41601, message: 'Offset 99 of partition 0 is beyond the end; the cursor of this answer goes on at 43.', outcome: refused}}}
    UndecodableInTopic:
      description: 'The first record cannot be shown in the format asked for. `topic`, `partition` and `offset` say which; `Next-Cursor` and `Link` lead past it, the automatic format shows it.'
      headers:
        Next-Cursor: {$ref: '#/components/headers/NextCursor'}
        Topic-Id: {$ref: '#/components/headers/TopicId'}
        Link: {$ref: '#/components/headers/Link'}
      content: {application/json: {example: {error_code: 422, message: 'value deserialization error for format json at offset 7. To see every record, ask for application/vnd.ottla.auto.v2+json in the Accept header; to go on without this one, follow the Link header.', outcome: refused, topic: 'orders', partition: 0, offset: 7}}}
    Failed:
      description: 'A fault of the broker; its log has more under `request_id`.'
      content: {application/json: {example: {error_code: 500, message: 'Internal server error.', outcome: unknown, request_id: 'f3b1c7de-0c3c-4b5c-9f57-6f3a1f1f0f63'}}}
    Unavailable:
      description: 'Leader or controller not available (50302), or too few replicas in sync, or the outcome is unknown (50003).'
      headers:
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
      content: {application/json: {example: {error_code: 50302, message: 'The leader is not available.', outcome: refused}}}
  examples:
    BrokersView: {value: {"brokers":[101,102,103]}}
    PartitionView: {value: {"partition":0,"leader":101,"replicas":[{"broker":101,"leader":true,"in_sync":true}]}}
    TopicView: {value: {"name":"orders","configs":{"cleanup.policy":"delete","retention.ms":"604800000"},"partitions":[{"partition":0,"leader":101,"replicas":[{"broker":101,"leader":true,"in_sync":true}]}]}}
    ConsumerView: {value: {"instance_id":"reader-1","base_uri":"http://localhost:8081/consumers/readers/instances/reader-1"}}
    SubscriptionView: {value: {"topics":["orders"],"partitions":[{"orders":[0,1,2]}]}}
    AssignmentsView: {value: {"partitions":[{"topic":"orders","partition":0}]}}
    CommittedView: {value: {"offsets":[{"topic":"orders","partition":0,"offset":43,"metadata":""}]}}
    OffsetsView: {value: {"beginning_offset":0,"end_offset":43}}
    ClusterResource: {value: {"kind":"KafkaCluster","metadata":{"self":"http://localhost:8081/v3/clusters/c1","resource_name":"crn:///kafka=c1"},"cluster_id":"c1","controller":{"related":"http://localhost:8081/v3/clusters/c1/brokers/101"},"acls":{"related":"http://localhost:8081/v3/clusters/c1/acls"},"brokers":{"related":"http://localhost:8081/v3/clusters/c1/brokers"},"broker_configs":{"related":"http://localhost:8081/v3/clusters/c1/broker-configs"},"consumer_groups":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups"},"topics":{"related":"http://localhost:8081/v3/clusters/c1/topics"},"partition_reassignments":{"related":"http://localhost:8081/v3/clusters/c1/topics/-/partitions/-/reassignment"}}}
    BrokerResource: {value: {"kind":"KafkaBroker","metadata":{"self":"http://localhost:8081/v3/clusters/c1/brokers/101","resource_name":"crn:///kafka=c1/broker=101"},"cluster_id":"c1","broker_id":101,"host":"localhost","port":8081,"rack":null,"configs":{"related":"http://localhost:8081/v3/clusters/c1/brokers/101/configs"},"partition_replicas":{"related":"http://localhost:8081/v3/clusters/c1/brokers/101/partition-replicas"}}}
    BrokerStatusResource: {value: {"kind":"KafkaBrokerStatus","metadata":{"self":"http://localhost:8081/v3/clusters/c1/brokers/101/status","resource_name":"crn:///kafka=c1/broker=101/status"},"cluster_id":"c1","broker_id":101,"host":"localhost","port":8081,"rack":null,"state":"ACTIVE","decommission":null,"replicas":18,"leaders":6,"in_sync":18}}
    RestartCheckResource: {value: {"kind":"KafkaBrokerRestartCheck","metadata":{"self":"http://localhost:8081/v3/clusters/c1/brokers/102/restart-check","resource_name":"crn:///kafka=c1/broker=102/restart-check"},"cluster_id":"c1","broker_id":102,"is_safe":false,"avoidable_count":1,"unavoidable_count":0,"partitions":[{"topic_name":"orders","partition_id":0,"loss":"MIN_ISR","is_avoidable":true,"replicas_in_sync":1,"min_isr":2}]}}
    DecommissionResource: {value: {"kind":"KafkaBrokerDecommission","metadata":{"self":"http://localhost:8081/v3/clusters/c1/brokers/103/decommission","resource_name":"crn:///kafka=c1/broker=103/decommission"},"cluster_id":"c1","broker_id":103,"state":"DRAINING","replicas_left":12,"replicas_moving":12,"blocked":[],"message":"12 replicas are to move to other brokers."}}
    TopicResource: {value: {"kind":"KafkaTopic","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders","resource_name":"crn:///kafka=c1/topic=orders"},"cluster_id":"c1","topic_name":"orders","is_internal":false,"replication_factor":3,"partitions_count":6,"partitions":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions"},"configs":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/configs"},"partition_reassignments":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/-/reassignment"},"authorized_operations":[]}}
    PartitionResource: {value: {"kind":"KafkaPartition","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0","resource_name":"crn:///kafka=c1/topic=orders/partition=0"},"cluster_id":"c1","topic_name":"orders","partition_id":0,"leader":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/replicas/101"},"replicas":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/replicas"},"reassignment":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/-/reassignment"}}}
    PartitionOffsetsResource: {value: {"kind":"KafkaPartitionWithOffsets","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/offset","resource_name":"crn:///kafka=c1/topic=orders/partition=0"},"cluster_id":"c1","topic_name":"orders","partition_id":0,"earliest_offset":0,"latest_offset":43}}
    BatchReport: {value: {"successes":[{"id":"1","cluster_id":"c1","topic_name":"orders","partition_id":0,"offset":42,"timestamp":"2026-02-05T19:14:42Z","value":{"type":"STRING","size":5}}],"failures":[{"id":"2","error_code":400,"message":"Bad Request: data=\"!\" is not a valid base64 string.","outcome":"refused"}]}}
    DeletedRecordsResource: {value: {"log_start_offset":1}}
    ReplicaResource: {value: {"kind":"KafkaReplica","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/replicas/101","resource_name":"crn:///kafka=c1/topic=orders/partition=0/replica=101"},"cluster_id":"c1","topic_name":"orders","partition_id":0,"broker_id":101,"is_leader":true,"is_in_sync":true,"broker":{"related":"http://localhost:8081/v3/clusters/c1/brokers/101"}}}
    ReassignmentResource: {value: {"kind":"KafkaReassignment","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/reassignment","resource_name":"crn:///kafka=c1/topic=orders/partition=0/reassignment"},"cluster_id":"c1","topic_name":"orders","partition_id":0,"adding_replicas":[103],"removing_replicas":[101],"replicas":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0/replicas"},"target_replicas":[102,103],"status":"Brokers [103] are catching up."}}
    ReassignmentResults: {value: {"successes":[{"topic_name":"orders","partition_id":0}],"failures":[{"topic_name":"orders","partition_id":9,"error_code":40402,"message":"Partition 9 of topic orders does not exist; it has 6."}]}}
    ElectionResults: {value: {"elected":[{"topic_name":"orders","partition_id":0,"leader_id":101,"is_unclean":false}],"failures":[]}}
    TopicConfigResource: {value: {"kind":"KafkaTopicConfig","metadata":{"self":"http://localhost:8081/v3/clusters/c1/topics/orders/configs/retention.ms","resource_name":"crn:///kafka=c1/topic=orders/config=retention.ms"},"cluster_id":"c1","topic_name":"orders","name":"retention.ms","value":"604800000","is_default":true,"is_read_only":false,"is_sensitive":false,"source":"DEFAULT_CONFIG","synonyms":[{"name":"log.retention.ms","value":"604800000","source":"DEFAULT_CONFIG"}]}}
    ClusterConfigResource: {value: {"kind":"KafkaClusterConfig","metadata":{"self":"http://localhost:8081/v3/clusters/c1/broker-configs/num.partitions","resource_name":"crn:///kafka=c1/config=num.partitions"},"cluster_id":"c1","config_type":"BROKER","name":"num.partitions","value":"6","is_default":false,"is_read_only":true,"is_sensitive":false,"source":"DYNAMIC_DEFAULT_BROKER_CONFIG","synonyms":[{"name":"num.partitions","value":"6","source":"DYNAMIC_DEFAULT_BROKER_CONFIG"}]}}
    BrokerConfigResource: {value: {"kind":"KafkaBrokerConfig","metadata":{"self":"http://localhost:8081/v3/clusters/c1/brokers/101/configs/node.id","resource_name":"crn:///kafka=c1/broker=101/config=node.id"},"cluster_id":"c1","broker_id":101,"name":"node.id","value":"101","is_default":false,"is_read_only":true,"is_sensitive":false,"source":"STATIC_BROKER_CONFIG","synonyms":[{"name":"node.id","value":"101","source":"STATIC_BROKER_CONFIG"}]}}
    ConsumerGroupResource: {value: {"kind":"KafkaConsumerGroup","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers","resource_name":"crn:///kafka=c1/consumer-group=readers"},"cluster_id":"c1","consumer_group_id":"readers","is_simple":false,"partition_assignor":"uniform","state":"STABLE","type":"CONSUMER","is_mixed_consumer_group":false,"coordinator":{"related":"http://localhost:8081/v3/clusters/c1/brokers/101"},"consumers":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/consumers"},"lag_summary":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/lag-summary"}}}
    ConsumerResource: {value: {"kind":"KafkaConsumer","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/consumers/reader-1","resource_name":"crn:///kafka=c1/consumer-group=readers/consumer=reader-1"},"cluster_id":"c1","consumer_group_id":"readers","consumer_id":"reader-1","instance_id":null,"client_id":"reader-1","assignments":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/consumers/reader-1/assignments"}}}
    ConsumerAssignmentResource: {value: {"kind":"KafkaConsumerAssignment","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/consumers/reader-1/assignments/orders/partitions/0","resource_name":"crn:///kafka=c1/consumer-group=readers/consumer=reader-1/assignment=orders/partition=0"},"cluster_id":"c1","consumer_group_id":"readers","consumer_id":"reader-1","topic_name":"orders","partition_id":0,"partition":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0"},"lag":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/lags/orders/partitions/0"}}}
    ConsumerGroupOffsetsResource: {value: {"kind":"KafkaConsumerGroupOffsets","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/offsets","resource_name":"crn:///kafka=c1/consumer-group=readers/offsets"},"cluster_id":"c1","consumer_group_id":"readers","offsets":[{"topic_name":"orders","partition_id":0,"offset":40,"commit_metadata":"","is_start":false}]}}
    ConsumerLagResource: {value: {"kind":"KafkaConsumerLag","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/lags/orders/partitions/0","resource_name":"crn:///kafka=c1/consumer-group=readers/lag=orders/partition=0"},"cluster_id":"c1","consumer_group_id":"readers","topic_name":"orders","partition_id":0,"current_offset":40,"log_end_offset":43,"lag":3,"consumer_id":"reader-1","instance_id":null,"client_id":"reader-1"}}
    ConsumerGroupLagSummaryResource: {value: {"kind":"KafkaConsumerGroupLagSummary","metadata":{"self":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/lag-summary","resource_name":"crn:///kafka=c1/consumer-group=readers/lag-summary"},"cluster_id":"c1","consumer_group_id":"readers","max_lag_consumer_id":"reader-1","max_lag_instance_id":null,"max_lag_client_id":"reader-1","max_lag_topic_name":"orders","max_lag_partition_id":0,"max_lag":3,"total_lag":3,"max_lag_consumer":{"related":"http://localhost:8081/v3/clusters/c1/consumer-groups/readers/consumers/reader-1"},"max_lag_partition":{"related":"http://localhost:8081/v3/clusters/c1/topics/orders/partitions/0"}}}
    AclResource: {value: {"kind":"KafkaAcl","metadata":{"self":"http://localhost:8081/v3/clusters/c1/acls?resource_type=TOPIC&resource_name=orders&pattern_type=LITERAL&principal=User%3Aalice&host=*&operation=READ&permission=ALLOW","resource_name":"crn:///kafka=c1/acl?resource_type=TOPIC&resource_name=orders&pattern_type=LITERAL&principal=User%3Aalice&host=*&operation=READ&permission=ALLOW"},"cluster_id":"c1","resource_type":"TOPIC","resource_name":"orders","pattern_type":"LITERAL","principal":"User:alice","host":"*","operation":"READ","permission":"ALLOW"}}
    DeletedAcls: {value: {"data":[{"kind":"KafkaAcl","metadata":{"self":"http://localhost:8081/v3/clusters/c1/acls?resource_type=TOPIC&resource_name=orders&pattern_type=LITERAL&principal=User%3Aalice&host=*&operation=READ&permission=ALLOW","resource_name":"crn:///kafka=c1/acl?resource_type=TOPIC&resource_name=orders&pattern_type=LITERAL&principal=User%3Aalice&host=*&operation=READ&permission=ALLOW"},"cluster_id":"c1","resource_type":"TOPIC","resource_name":"orders","pattern_type":"LITERAL","principal":"User:alice","host":"*","operation":"READ","permission":"ALLOW"}]}}
    UserResource: {value: {"kind":"KafkaUser","metadata":{"self":"http://localhost:8081/v3/clusters/c1/users/alice","resource_name":"crn:///kafka=c1/user=alice"},"cluster_id":"c1","user_name":"alice","is_enabled":true}}
    ApiKeyResource: {value: {"kind":"KafkaApiKey","metadata":{"self":"http://localhost:8081/v3/clusters/c1/api-keys/5f1d9a20c4e83b77","resource_name":"crn:///kafka=c1/api-key=5f1d9a20c4e83b77"},"cluster_id":"c1","key_id":"5f1d9a20c4e83b77","user_name":"alice","description":"nightly import","created_at":"2026-02-05T19:14:42Z","expires_at":"2026-05-06T19:14:42Z","secret":null}}
    QuotaResource: {value: {"kind":"KafkaQuota","metadata":{"self":"http://localhost:8081/v3/clusters/c1/quotas","resource_name":"crn:///kafka=c1/user=alice/quota=producer_byte_rate"},"cluster_id":"c1","user_name":"alice","name":"producer_byte_rate","value":1048576.0}}
    FeatureResource: {value: {"kind":"KafkaFeature","metadata":{"self":"http://localhost:8081/v3/clusters/c1/features","resource_name":"crn:///kafka=c1/feature=metadata.level"},"cluster_id":"c1","name":"metadata.level","level":2,"newest_level":2,"nodes":[{"node_id":101,"role":"broker","min_level":1,"max_level":2}]}}
    ProduceResponse: {value: {"offsets":[{"partition":0,"offset":42,"error_code":null,"error":null}],"key_schema_id":null,"value_schema_id":null}}
paths:
  /admin/topics: {}
  /v3/clusters/{cluster}/topics: {}
  /topics/{topic}:
    post:
      operationId: produce
      tags: [Records]
      summary: 'Write records to a topic'
      description: >-
        Records of one partition are written in the order of the request. The Content-Type says how keys and values are
        written: any JSON (`application/json`), base64 (binary) or plain strings (text). JSON values are stored as their
        compact text, numbers unchanged.
      parameters: [{$ref: '#/components/parameters/acks'}, {$ref: '#/components/parameters/timeout'}, {$ref: '#/components/parameters/async'}, {$ref: '#/components/parameters/textKeys'}]
      requestBody: {$ref: '#/components/requestBodies/Produce'}
      responses:
        '200':
          description: 'One entry per record. An entry with an `error_code` was not written, or, with `outcome` unknown, may or may not have been.'
          content: {application/vnd.kafka.v2+json: {schema: {$ref: '#/components/schemas/ProduceResponse'}}}
        '204': {description: 'With `async=true`: handed over, no results.'}
  /topics/{topic}/partitions/{partition}/records:
    get:
      operationId: readRecords
      tags: [Records]
      summary: 'Read records from any offset'
      description: >-
        Stateless: the headers `Next-Offset` and `Link` with `rel=next` say how to read on. With `timeout` the request waits
        for the first record. `Accept` chooses how keys and values are written; binary when it is left open. The automatic format
        shows every record: as JSON where it is JSON, else as text or base64, and says which. Only records that are on every in-sync
        replica are shown.
      parameters:
        - name: offset
          in: query
          description: 'A number, `earliest`, `latest`, or `-N` for N before the end.'
          schema: {type: string, default: latest}
          example: 'earliest'
        - name: timestamp
          in: query
          description: >-
            Instead of `offset`: milliseconds since 1970 or ISO-8601. Begins at the first record that is not earlier, or at the end
            if there is none.
          schema: {type: string}
        - name: timeout
          in: query
          description: 'Milliseconds to wait when there is nothing yet.'
          schema: {type: integer, format: int32, minimum: 0, default: 0}
        - name: max_bytes
          in: query
          description: 'Bound on the bytes of keys and values; at least one record is given when there is one.'
          schema: {type: integer, format: int32, minimum: 1, default: 1048576}
        - name: min_bytes
          in: query
          description: 'Answer as soon as this much is there.'
          schema: {type: integer, format: int32, minimum: 1, default: 1}
        - name: max_records
          in: query
          description: 'Bound on the number of records.'
          schema: {type: integer, format: int32, minimum: 1}
        - name: topic_id
          in: query
          description: 'The topic that `offset` belongs to, as `Topic-Id` said. 404 (40403) when the name is another topic''s now.'
          schema: {type: string, format: uuid}
      responses:
        '200':
          description: 'Records in offset order; an empty array when there is nothing.'
          headers:
            Start-Offset: {$ref: '#/components/headers/StartOffset'}
            Next-Offset: {$ref: '#/components/headers/NextOffset'}
            High-Watermark: {$ref: '#/components/headers/HighWatermark'}
            Log-Start-Offset: {$ref: '#/components/headers/LogStartOffset'}
            Topic-Id: {$ref: '#/components/headers/TopicId'}
            Link: {$ref: '#/components/headers/Link'}
          content:
            application/vnd.ottla.auto.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000},{"topic":"orders","key":"user-8","key_encoding":"text","value":"/w==","value_encoding":"base64","partition":0,"offset":43,"timestamp":1700000000000}]
            application/vnd.kafka.json.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000,"headers":[{"key":"trace","value":"YWJj"}]}]
            application/vnd.kafka.binary.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"dXNlci03","value":"eyJhbW91bnQiOjEyfQ==","partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.text.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":"hello","partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.records.v1+octet-stream:
              schema: {type: string, format: binary, description: 'Whole Kafka record batches (v2) as they are stored; `max_bytes` and `max_records` end the answer between two of them.'}
        '410': {$ref: '#/components/responses/Trimmed'}
        '416': {$ref: '#/components/responses/OutOfRange'}
        '422': {$ref: '#/components/responses/Undecodable'}
  /topics/{topic}/records:
    get:
      operationId: readTopicRecords
      tags: [Records]
      summary: 'Read records of all partitions'
      description: >-
        As reading one partition, with a cursor in place of the offset: the header `Next-Cursor`, which `Link` with `rel=next` has as
        well, says how to read on. Records of a partition come in order. Partitions take turns, so that none waits for long; those added
        later are read from their start. When a position is not in its log any more, the refusal has headers that go past what is lost.
      parameters:
        - name: cursor
          in: query
          description: 'Where to read on: what `Next-Cursor` said.'
          schema: {type: string}
        - name: offset
          in: query
          description: 'Without a cursor: `earliest` or `latest`.'
          schema: {type: string, default: latest}
          example: 'earliest'
        - name: timestamp
          in: query
          description: >-
            Instead of `offset`: milliseconds since 1970 or ISO-8601. Begins in each partition at the first record that is not earlier.
          schema: {type: string}
        - name: timeout
          in: query
          description: 'Milliseconds to wait when there is nothing yet in any partition.'
          schema: {type: integer, format: int32, minimum: 0, default: 0}
        - name: max_bytes
          in: query
          description: 'Bound on the bytes of keys and values; at least one record is given when there is one.'
          schema: {type: integer, format: int32, minimum: 1, default: 1048576}
        - name: min_bytes
          in: query
          description: 'Answer as soon as this much is there.'
          schema: {type: integer, format: int32, minimum: 1, default: 1}
        - name: max_records
          in: query
          description: 'Bound on the number of records.'
          schema: {type: integer, format: int32, minimum: 1}
        - name: topic_id
          in: query
          description: 'The topic that is meant. A cursor names it as well. 404 (40403) when the name is another topic''s now.'
          schema: {type: string, format: uuid}
      responses:
        '200':
          description: 'Records, those of each partition in offset order; an empty array when there is nothing.'
          headers:
            Next-Cursor: {$ref: '#/components/headers/NextCursor'}
            Topic-Id: {$ref: '#/components/headers/TopicId'}
            Unavailable-Partitions: {$ref: '#/components/headers/UnavailablePartitions'}
            Link: {$ref: '#/components/headers/Link'}
          content:
            application/vnd.ottla.auto.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000},{"topic":"orders","key":"user-8","value":{"amount":3},"partition":1,"offset":7,"timestamp":1700000000000}]
            application/vnd.kafka.json.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.binary.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"dXNlci03","value":"eyJhbW91bnQiOjEyfQ==","partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.text.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":"hello","partition":0,"offset":42,"timestamp":1700000000000}]
        '410': {$ref: '#/components/responses/TrimmedInTopic'}
        '416': {$ref: '#/components/responses/OutOfRangeInTopic'}
        '422': {$ref: '#/components/responses/UndecodableInTopic'}
  /topics/{topic}/partitions/{partition}:
    post:
      operationId: produceToPartition
      tags: [Records]
      summary: 'Write records to one partition'
      description: >-
        As writing to the topic; a record may repeat the partition but not name another.
      parameters: [{$ref: '#/components/parameters/acks'}, {$ref: '#/components/parameters/timeout'}, {$ref: '#/components/parameters/async'}, {$ref: '#/components/parameters/textKeys'}]
      requestBody: {$ref: '#/components/requestBodies/Produce'}
      responses:
        '200':
          description: 'One entry per record. An entry with an `error_code` was not written, or, with `outcome` unknown, may or may not have been.'
          content: {application/vnd.kafka.v2+json: {schema: {$ref: '#/components/schemas/ProduceResponse'}}}
        '204': {description: 'With `async=true`: handed over, no results.'}
  /v3/clusters/{cluster}/topics/{topic}/records:
    post:
      operationId: produceRecords
      tags: [Records]
      summary: 'Write records one after the other'
      description: >-
        The body is one JSON object after the other, not an array. Each is reported in its order, as soon as it is written; a client
        that sends `Transfer-Encoding: chunked` may leave the request open, and wait for a report before it sends the next record. What is
        wrong with one record is told in its report, under status 200. `-` in place of the cluster's id means this one.
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ProduceRecordRequest'}
            examples:
              json: {summary: 'JSON', value: {"key":{"type":"STRING","data":"user-7"},"value":{"type":"JSON","data":{"amount":12}}}}
              everything: {summary: 'All a record can have', value: {"partition_id":0,"key":{"type":"BINARY","data":"Zm9v"},"value":{"type":"STRING","data":"hello"},"timestamp":"2026-02-05T19:14:42Z","headers":[{"name":"trace","value":"YWJj"}]}}
      responses:
        '200':
          description: 'A report for each record, one after the other.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ProduceReport'}
              example: {"error_code":200,"cluster_id":"c1","topic_name":"orders","partition_id":0,"offset":42,"timestamp":"2026-02-05T19:14:42Z","key":{"type":"BINARY","size":3},"value":{"type":"STRING","size":5}}
  /v3/clusters/{cluster}/topics/{topic}/records:batch:
    post:
      operationId: produceBatch
      tags: [Records]
      summary: 'Write a batch of records'
      description: 'Each entry succeeds or fails by itself; the status is 207 in any case.'
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ProduceBatchRequest'}
            example: {"entries":[{"id":"1","value":{"type":"STRING","data":"hello"}},{"id":"2","value":{"type":"BINARY","data":"!"}}]}
      responses:
        '207': {description: 'What became of each entry.'}
  /consumers/{group}:
    post:
      operationId: createConsumer
      tags: [Consumers]
      summary: 'Make a consumer'
      description: 'It reads nothing before it subscribes, and is forgotten after five minutes without a call.'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/CreateConsumerRequest'}
            example: {"name":"reader-1","format":"json","auto.offset.reset":"earliest"}
      responses:
        '200': {description: 'The new consumer.', headers: {Warning: {$ref: '#/components/headers/ConsumerWarning'}}}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /consumers/{group}/instances/{instance}/subscription:
    post:
      operationId: subscribe
      tags: [Consumers]
      summary: 'Subscribe to topics'
      description: 'Replaces what the consumer subscribed to before. Its group shares the partitions of these topics, so that each has one reader.'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/SubscriptionRequest'}
            examples:
              names: {summary: 'By name', value: {"topics":["orders"]}}
              pattern: {summary: 'By pattern', value: {"topic_pattern":"order.*"}}
      responses:
        '204': {description: 'The consumer has its partitions, or gets them as others give them up.', headers: {Warning: {$ref: '#/components/headers/ConsumerWarning'}}}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
    get:
      operationId: describeSubscription
      tags: [Consumers]
      summary: 'What a consumer has subscribed to'
      responses:
        '200': {description: 'Topics and partitions.'}
    delete:
      operationId: unsubscribe
      tags: [Consumers]
      summary: 'End a subscription or an assignment'
      responses:
        '204': {description: 'The consumer reads nothing.'}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /consumers/{group}/instances/{instance}/assignments:
    post:
      operationId: assignPartitions
      tags: [Consumers]
      summary: 'Choose partitions'
      description: 'Instead of a subscription: exactly these partitions, whoever else reads them.'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/PartitionsRequest'}
            example: {"partitions":[{"topic":"orders","partition":0}]}
      responses:
        '204': {description: 'The consumer reads them.', headers: {Warning: {$ref: '#/components/headers/ConsumerWarning'}}}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
    get:
      operationId: listAssignments
      tags: [Consumers]
      summary: 'The partitions of a consumer'
      responses:
        '200': {description: 'Chosen by itself, or given to it by its group.'}
  /consumers/{group}/instances/{instance}/records:
    get:
      operationId: poll
      tags: [Consumers]
      summary: 'Poll for records'
      description: >-
        By its next poll a consumer says that it has worked through what it got. With auto commit, which is the default, that is committed then.
      parameters:
        - name: timeout
          in: query
          description: 'Milliseconds to wait when there is nothing yet; what the consumer was created with when absent.'
          schema: {type: integer, format: int32, minimum: 0}
        - name: max_bytes
          in: query
          description: 'Bound on the bytes of keys and values; at least one record is given when there is one.'
          schema: {type: integer, format: int32, minimum: 1, default: 1048576}
        - name: max_records
          in: query
          description: 'Bound on the number of records. The default is the consumer''s `max.poll.records`.'
          schema: {type: integer, format: int32, minimum: 1}
        - name: last_poll_id
          in: query
          description: 'The `Poll-Id` header of the last response that the client received, or `0` before the first one. The records of a later response are delivered again.'
          schema: {type: string}
      responses:
        '200':
          description: 'Records of all partitions of the consumer, those of each in offset order; an empty array when there is nothing.'
          headers:
            Group-Generation: {$ref: '#/components/headers/GroupGeneration'}
            Offset-Reset: {$ref: '#/components/headers/OffsetReset'}
            Poll-Id: {$ref: '#/components/headers/PollId'}
            Warning: {$ref: '#/components/headers/ConsumerWarning'}
          content:
            application/vnd.kafka.json.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.binary.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"dXNlci03","value":"eyJhbW91bnQiOjEyfQ==","partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.kafka.text.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":"hello","partition":0,"offset":42,"timestamp":1700000000000}]
            application/vnd.ottla.auto.v2+json:
              schema: {$ref: '#/components/schemas/RecordList'}
              example: [{"topic":"orders","key":"user-7","value":{"amount":12},"partition":0,"offset":42,"timestamp":1700000000000}]
        '409': {$ref: '#/components/responses/ConsumerConflict'}
        '422': {$ref: '#/components/responses/UndecodableInPoll'}
  /consumers/{group}/instances/{instance}/offsets:
    post:
      operationId: commitOffsets
      tags: [Consumers]
      summary: 'Commit'
      description: 'Without a body, all that was delivered to the consumer.'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/CommitRequest'}
            examples:
              delivered: {summary: 'What was delivered', value: {}}
              chosen: {summary: 'The last record that was worked through', value: {"offsets":[{"topic":"orders","partition":0,"offset":0}]}}
      responses:
        '204': {description: 'Committed. A listener that names the `confluent` dialect returns 200 with an empty array instead.'}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
    get:
      operationId: listCommittedOffsets
      tags: [Consumers]
      summary: 'What a consumer''s group has committed'
      parameters: [{$ref: '#/components/parameters/ofTopic'}, {$ref: '#/components/parameters/ofPartition'}]
      responses:
        '200': {description: 'Where to read on in each partition.'}
  /consumers/{group}/instances/{instance}/positions:
    post:
      operationId: seek
      tags: [Consumers]
      summary: 'Read on elsewhere'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/SeekRequest'}
            example: {"offsets":[{"topic":"orders","partition":0,"offset":0}]}
      responses:
        '204': {description: 'The next poll begins there.', headers: {Warning: {$ref: '#/components/headers/ConsumerWarning'}}}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /consumers/{group}/instances/{instance}/positions/beginning:
    post:
      operationId: seekToBeginning
      tags: [Consumers]
      summary: 'Read on at the beginning'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/PartitionsRequest'}
            example: {"partitions":[{"topic":"orders","partition":0}]}
      responses:
        '204': {description: 'The next poll begins with the first record.'}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /consumers/{group}/instances/{instance}/positions/end:
    post:
      operationId: seekToEnd
      tags: [Consumers]
      summary: 'Read on at the end'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/PartitionsRequest'}
            example: {"partitions":[{"topic":"orders","partition":0}]}
      responses:
        '204': {description: 'The next poll waits for new records.'}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /v3/clusters/{cluster}/consumer-groups: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/consumers: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/consumers/{consumer}: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/consumers/{consumer}/assignments: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/consumers/{consumer}/assignments/{topic}/partitions/{partition}: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/lags: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/lags/{topic}/partitions/{partition}: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/lag-summary: {}
  /consumers/{group}/instances/{instance}:
    delete:
      operationId: deleteConsumer
      tags: [Consumers]
      summary: 'End a consumer'
      responses:
        '204': {description: 'Its partitions go to the others.'}
  /v3/clusters/{cluster}/consumer-groups/{group}/offsets: {}
  /v3/clusters/{cluster}/consumer-groups/{group}/offsets/{topic}: {}
  /consumers/{group}/offsets:
    get:
      operationId: listGroupOffsets
      tags: [Consumers]
      summary: 'What a group has committed'
      description: 'For readers without a consumer: a loop that reads from these offsets and puts them back keeps its place.'
      parameters: [{$ref: '#/components/parameters/ofTopic'}, {$ref: '#/components/parameters/ofPartition'}]
      responses:
        '200': {description: 'Where to read on in each partition.'}
    put:
      operationId: commitGroupOffsets
      tags: [Consumers]
      summary: 'Commit without a consumer'
      description: 'Partitions that are not named keep their offsets. Refused while consumers share the group''s partitions.'
      requestBody:
        content:
          application/vnd.kafka.v2+json:
            schema: {$ref: '#/components/schemas/CommitRequest'}
            example: {"offsets":[{"topic":"orders","partition":0,"offset":43}]}
      responses:
        '204': {description: 'Committed.'}
        '409': {$ref: '#/components/responses/ConsumerConflict'}
  /v3/clusters/{cluster}/consumer-groups/{group}: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/offset: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/records:delete: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/replicas: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/replicas/{broker}: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/reassignment: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/-/reassignment: {}
  /v3/clusters/{cluster}/topics/-/partitions/-/reassignment: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/{partition}/leader:elect: {}
  /v3/clusters/{cluster}/topics/{topic}/partitions/-/leader:elect: {}
  /v3/clusters/{cluster}/topics/-/partitions/-/leader:elect: {}
  /v3/clusters/{cluster}/topics/{topic}/configs: {}
  /v3/clusters/{cluster}/topics/{topic}/configs/{name}: {}
  /v3/clusters/{cluster}/topics/{topic}/configs:alter: {}
  /v3/clusters/{cluster}/topics/-/configs: {}
  /v3/clusters/{cluster}/broker-configs: {}
  /v3/clusters/{cluster}/broker-configs/{name}: {}
  /v3/clusters/{cluster}/broker-configs:alter: {}
  /v3/clusters/{cluster}/brokers/{broker}/configs: {}
  /v3/clusters/{cluster}/brokers/{broker}/configs/{name}: {}
  /v3/clusters/{cluster}/brokers/-/configs: {}
  /v3/clusters/{cluster}/topics/{topic}: {}
  /v3/clusters: {}
  /v3/clusters/{cluster}: {}
  /v3/clusters/{cluster}/brokers: {}
  /v3/clusters/{cluster}/brokers/-/status: {}
  /v3/clusters/{cluster}/brokers/{broker}/status: {}
  /v3/clusters/{cluster}/brokers/{broker}/restart-check: {}
  /v3/clusters/{cluster}/brokers/{broker}/partition-replicas: {}
  /v3/clusters/{cluster}/brokers/{broker}/decommission: {}
  /v3/clusters/{cluster}/brokers/{broker}: {}
  /v3/clusters/{cluster}/features: {}
  /v3/clusters/{cluster}/features:upgrade: {}
  /v3/clusters/{cluster}/users: {}
  /v3/clusters/{cluster}/users/{user}: {}
  /v3/clusters/{cluster}/users/{user}/password: {}
  /v3/clusters/{cluster}/acls:
    get:
      operationId: listAcls
      tags: [Security]
      summary: 'Access control entries'
      parameters:
        - $ref: '#/components/parameters/aclResourceType'
        - $ref: '#/components/parameters/aclResourceName'
        - $ref: '#/components/parameters/aclPatternType'
        - $ref: '#/components/parameters/aclPrincipal'
        - $ref: '#/components/parameters/aclHost'
        - $ref: '#/components/parameters/aclOperation'
        - $ref: '#/components/parameters/aclPermission'
      responses:
        '200': {description: 'Those that all parameters fit; without parameters all.', headers: {Warning: {description: 'Present if a listed ACL has a mistake and therefore no effect.', schema: {type: string}}}}
    delete:
      operationId: deleteAcls
      tags: [Security]
      summary: 'Remove access control entries'
      description: '`resource_type`, `pattern_type`, `operation` and `permission` must be given; `ANY` fits all.'
      parameters:
        - $ref: '#/components/parameters/aclResourceType'
        - $ref: '#/components/parameters/aclResourceName'
        - $ref: '#/components/parameters/aclPatternType'
        - $ref: '#/components/parameters/aclPrincipal'
        - $ref: '#/components/parameters/aclHost'
        - $ref: '#/components/parameters/aclOperation'
        - $ref: '#/components/parameters/aclPermission'
      responses:
        '200': {description: 'Those that were removed.'}
  /v3/clusters/{cluster}/acls:batch: {}
  /v3/clusters/{cluster}/api-keys: {}
  /v3/clusters/{cluster}/api-keys/{key}: {}
  /v3/clusters/{cluster}/quotas: {}
  /v3/clusters/{cluster}/quotas:alter: {}
  /topics:
    get:
      operationId: listTopics
      tags: [Metadata]
      summary: 'Names of the topics'
      responses:
        '200': {description: 'In order.', content: {application/vnd.kafka.v2+json: {schema: {type: array, items: {type: string}}, example: ["orders"]}}}
  /topics/{topic}/partitions: {}
  /topics/{topic}/partitions/{partition}/offsets:
    get:
      operationId: partitionOffsets
      tags: [Metadata]
      summary: 'The readable range of a partition'
      parameters:
        - name: timestamp
          in: query
          description: >-
            Milliseconds since 1970 or ISO-8601: the answer then also names the first record that is not earlier in `offset`, with
            its own `timestamp`. Without such a record `offset` is the end and `timestamp` is left out.
          schema: {type: string}
      responses:
        '200': {description: 'From the first offset still there to the one the next record will get.'}
  /brokers: {}
  /: {}
