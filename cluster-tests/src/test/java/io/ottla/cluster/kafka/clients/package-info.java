/** Tests that run third-party Kafka clients and tools as processes. The programs are in cluster-tests/kafka-clients. */
@NullMarked
package io.ottla.cluster.kafka.clients;

import org.jspecify.annotations.NullMarked;
