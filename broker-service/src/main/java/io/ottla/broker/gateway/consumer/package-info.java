/** Polls and position changes of consumer group members, on the broker that receives the request. */
@NullMarked
package io.ottla.broker.gateway.consumer;

import org.jspecify.annotations.NullMarked;
