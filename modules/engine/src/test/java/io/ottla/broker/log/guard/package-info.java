/** Tests of replicas with their threads. */
@NullMarked
package io.ottla.broker.log.guard;

import org.jspecify.annotations.NullMarked;
