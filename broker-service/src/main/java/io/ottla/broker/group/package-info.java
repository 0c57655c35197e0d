/**
 * Consumer groups as a pure core. Each partition of the internal offsets topic has a
 * {@link io.ottla.broker.group.GroupCoordinator} at its leader, which keeps the groups that hash there: members, which
 * partitions each of them reads, and committed offsets. All that must survive a broker is a record of that partition;
 * time comes in as an argument, the log through a port, and it starts no threads.
 */
@NullMarked
package io.ottla.broker.group;

import org.jspecify.annotations.NullMarked;
