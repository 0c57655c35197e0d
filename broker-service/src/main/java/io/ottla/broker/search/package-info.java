/** The filter language of searches. */
@NullMarked
package io.ottla.broker.search;

import org.jspecify.annotations.NullMarked;
