/** The last hour of a broker's traffic, and its sum over brokers. */
@NullMarked
package io.ottla.broker.stats;

import org.jspecify.annotations.NullMarked;
