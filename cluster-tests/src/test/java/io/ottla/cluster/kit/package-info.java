/**
 * What tests on real processes stand on: clusters that the command line's own launcher starts, and calls to their
 * nodes.
 */
@NullMarked
package io.ottla.cluster.kit;

import org.jspecify.annotations.NullMarked;
