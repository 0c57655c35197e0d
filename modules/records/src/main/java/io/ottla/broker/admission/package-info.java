/**
 * Admission control for clients of any protocol: a memory budget, a concurrency limit with a queue timeout, and
 * per-user limits. A rejection is a {@link io.ottla.broker.admission.ThrottledException} with the time after which the
 * client may retry.
 */
@NullMarked
package io.ottla.broker.admission;

import org.jspecify.annotations.NullMarked;
