openapi: 3.1.0
components:
  parameters:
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
  schemas:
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
  examples:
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
