/** The endpoints that this broker serves to other nodes: follower fetches, forwarded requests and replica status. */
@NullMarked
package io.ottla.broker.http.internal;

import org.jspecify.annotations.NullMarked;
