/** The basic workloads, each of which runs on Ottla and on Apache Kafka. */
@NullMarked
package io.ottla.benchmarks.kafka;

import org.jspecify.annotations.NullMarked;
