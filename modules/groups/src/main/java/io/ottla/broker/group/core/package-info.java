/**
 * The consumer group logic as a deterministic state machine. The leader of each partition of the internal offsets topic
 * runs a {@link GroupCoordinator}, which manages the groups that hash to that partition: their members, assignments and
 * committed offsets. All state that must survive a broker failure is stored as records in that partition. The package
 * receives the time as an argument, accesses the log through an interface, and starts no threads.
 */
@NullMarked
package io.ottla.broker.group.core;

import org.jspecify.annotations.NullMarked;
