/** Compaction and retention: which records a log drops, and how segments are rewritten. */
@NullMarked
package io.ottla.broker.log.cleaner;

import org.jspecify.annotations.NullMarked;
