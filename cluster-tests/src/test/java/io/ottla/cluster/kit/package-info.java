/**
 * Infrastructure for tests on real processes: clusters that the CLI's own launcher starts, and clients for their nodes.
 */
@NullMarked
package io.ottla.cluster.kit;

import org.jspecify.annotations.NullMarked;
