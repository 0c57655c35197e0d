/**
 * The controller's threads. The Raft thread runs the Raft core and the metadata state machine, and the storage thread
 * writes the log. This package completes the futures that callers wait on.
 */
@NullMarked
package io.ottla.controller.runtime;

import org.jspecify.annotations.NullMarked;
