/** The filter language of searches. */
@NullMarked
package io.ottla.broker.records.filter;

import org.jspecify.annotations.NullMarked;
