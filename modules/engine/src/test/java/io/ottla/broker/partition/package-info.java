/** Tests of replicas with their threads. */
@NullMarked
package io.ottla.broker.partition;

import org.jspecify.annotations.NullMarked;
