/** The workload that retries requests with idempotency keys. */
@NullMarked
package io.ottla.cluster.retries;

import org.jspecify.annotations.NullMarked;
