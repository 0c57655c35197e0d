/** Searches: bounded scans of a topic for the records that match a filter. */
@NullMarked
package io.ottla.broker.records.search;

import org.jspecify.annotations.NullMarked;
