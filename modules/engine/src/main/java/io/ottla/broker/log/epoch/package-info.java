/** The leader epochs of a log, and their checkpoint file. */
@NullMarked
package io.ottla.broker.log.epoch;

import org.jspecify.annotations.NullMarked;
