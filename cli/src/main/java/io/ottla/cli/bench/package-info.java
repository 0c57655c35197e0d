/**
 * The load generator behind {@code ottla bench}: one event loop over plain sockets, because it shares the machine with
 * the servers that it measures.
 */
@NullMarked
package io.ottla.cli.bench;

import org.jspecify.annotations.NullMarked;
