/** The broker's Micrometer metrics. */
@NullMarked
package io.ottla.broker.metrics;

import org.jspecify.annotations.NullMarked;
