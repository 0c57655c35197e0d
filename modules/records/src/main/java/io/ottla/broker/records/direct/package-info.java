/** Produce and fetch for clients that connect to each partition's leader. Nothing is forwarded to other brokers. */
@NullMarked
package io.ottla.broker.records.direct;

import org.jspecify.annotations.NullMarked;
