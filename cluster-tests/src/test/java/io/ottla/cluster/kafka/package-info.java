/** Tests of the Kafka protocol with real clients. */
@NullMarked
package io.ottla.cluster.kafka;

import org.jspecify.annotations.NullMarked;
