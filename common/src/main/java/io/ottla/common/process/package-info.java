/**
 * Process infrastructure for every node: fail-fast threads, the event loop, detection of exited processes, and the
 * temporary directory.
 */
@NullMarked
package io.ottla.common.process;

import org.jspecify.annotations.NullMarked;
