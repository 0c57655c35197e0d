/** The v3 routes for consumer groups, their consumers, offsets and lag. */
@NullMarked
package io.ottla.broker.http.api.group.v3;

import org.jspecify.annotations.NullMarked;
