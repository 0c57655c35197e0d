/** The faults of processes, disks and the network. */
@NullMarked
package io.ottla.cluster.faults.kinds;

import org.jspecify.annotations.NullMarked;
