/**
 * Multiplexes requests between two brokers as frames over one long-lived connection. The send queue, the frame reader
 * and the pending requests form the core; the other classes connect them to sockets.
 */
@NullMarked
package io.ottla.common.stream;

import org.jspecify.annotations.NullMarked;
