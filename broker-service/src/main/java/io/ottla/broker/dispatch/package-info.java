/**
 * The queue coordinators. They run the state machines of {@link io.ottla.broker.queue} on the partitions of the queue
 * state topic that this broker leads: they read the queues' topics, serve waiting workers, copy dead letters, and post
 * the records of subscriptions.
 */
@NullMarked
package io.ottla.broker.dispatch;

import org.jspecify.annotations.NullMarked;
