/**
 * The operations that produce and read records. Any broker serves them, either locally or by forwarding the request to
 * the partition's leader.
 */
@NullMarked
package io.ottla.broker.records;

import org.jspecify.annotations.NullMarked;
