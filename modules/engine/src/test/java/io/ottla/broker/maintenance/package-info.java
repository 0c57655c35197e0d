/** Tests of replicas with their threads. */
@NullMarked
package io.ottla.broker.maintenance;

import org.jspecify.annotations.NullMarked;
