/** Clients for the requests that this broker sends to the controllers and to other brokers. */
@NullMarked
package io.ottla.broker.http.outbound;

import org.jspecify.annotations.NullMarked;
