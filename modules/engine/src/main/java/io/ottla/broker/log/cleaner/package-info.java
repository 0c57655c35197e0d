/** Log compaction and retention: selects the records that a log deletes, and rewrites segments. */
@NullMarked
package io.ottla.broker.log.cleaner;

import org.jspecify.annotations.NullMarked;
