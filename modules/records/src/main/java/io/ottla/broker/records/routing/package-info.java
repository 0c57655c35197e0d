/** Finds the leader of a partition, and retries requests while the leader changes. */
@NullMarked
package io.ottla.broker.records.routing;

import org.jspecify.annotations.NullMarked;
