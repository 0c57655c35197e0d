package io.ottla.broker.kafka.api.admin;

import static io.ottla.common.security.AclOperation.ALTER;
import static io.ottla.common.security.AclOperation.ALTER_CONFIGS;
import static io.ottla.common.security.AclOperation.CLUSTER_ACTION;
import static io.ottla.common.security.AclOperation.CREATE;
import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.DESCRIBE_CONFIGS;
import static io.ottla.common.security.AclOperation.IDEMPOTENT_WRITE;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.function.Predicate;

/** Encodes the operations that a caller may perform on a resource as Kafka's bit field (KIP-430). */
final class AuthorizedOperations {
  private static final List<AclOperation> ON_TOPIC =
      List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<AclOperation> ON_CLUSTER =
      List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);

  private AuthorizedOperations() {
  }

  static int onTopic(AuthorizedAdmin cluster, String topic) {
    return bits(ON_TOPIC, operation -> cluster.allows(operation, topic));
  }

  static int onCluster(AuthorizedAdmin cluster) {
    return cluster.allowsOnCluster(DESCRIBE) ? bits(ON_CLUSTER, cluster::allowsOnCluster) : 0;
  }

  private static int bits(List<AclOperation> operations, Predicate<AclOperation> allowed) {
    return operations.stream().filter(allowed)
        .mapToInt(operation -> 1 << KafkaAcls.toKafka(operation).code()).sum();
  }
}
