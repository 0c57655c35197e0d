/** Messages between brokers: follower fetches, forwarded requests and their binary encoding. */
@NullMarked
package io.ottla.common.wire.replica;

import org.jspecify.annotations.NullMarked;
