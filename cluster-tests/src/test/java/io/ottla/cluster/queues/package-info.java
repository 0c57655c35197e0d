/** Tests of queues on real processes. */
@NullMarked
package io.ottla.cluster.queues;

import org.jspecify.annotations.NullMarked;
