/**
 * The load generator of {@code ottla bench}. It uses one thread and one plain blocking socket per client and keeps its
 * CPU usage low, because it shares the machine with the servers that it measures.
 */
@NullMarked
package io.ottla.cli.bench;

import org.jspecify.annotations.NullMarked;
