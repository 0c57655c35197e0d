/** The soak run: a long fault run that also checks the resources and the logs of the nodes. */
@NullMarked
package io.ottla.cluster.faults.soak;

import org.jspecify.annotations.NullMarked;
