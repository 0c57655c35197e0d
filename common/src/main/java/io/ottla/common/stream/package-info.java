/**
 * Calls between two brokers as frames over one long-lived connection: a core of queue, reader and calls, and its
 * adapters to sockets.
 */
@NullMarked
package io.ottla.common.stream;

import org.jspecify.annotations.NullMarked;
