/** Segment files with their offset and time indexes. */
@NullMarked
package io.ottla.broker.log.segment;

import org.jspecify.annotations.NullMarked;
