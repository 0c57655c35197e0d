/** The port to the bucket of tiered storage. */
@NullMarked
package io.ottla.broker.remote.bucket;

import org.jspecify.annotations.NullMarked;
