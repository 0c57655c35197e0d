/** Local clusters of Ottla and Apache Kafka: their processes, their topics and an HTTP client. */
@NullMarked
package io.ottla.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
