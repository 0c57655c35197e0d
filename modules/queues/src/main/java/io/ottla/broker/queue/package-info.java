/**
 * Queues and subscriptions: their coordinators, authorized operations, requests between brokers and metrics. A
 * coordinator reads its queues' topics, serves waiting workers, copies dead letters, and posts the records of
 * subscriptions.
 */
@NullMarked
package io.ottla.broker.queue;

import org.jspecify.annotations.NullMarked;
