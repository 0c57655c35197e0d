/**
 * The endpoints that this broker serves to other nodes: follower fetches, forwarded produce and read requests, and the
 * status of its replicas.
 */
@NullMarked
package io.ottla.broker.http.internal;

import org.jspecify.annotations.NullMarked;
