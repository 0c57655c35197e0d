/**
 * Background maintenance of log directories: storage failure handling, retention, compaction, and the checkpoints that
 * speed up a restart.
 */
@NullMarked
package io.ottla.broker.maintenance;

import org.jspecify.annotations.NullMarked;
