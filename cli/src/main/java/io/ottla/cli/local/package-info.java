/** Manages clusters on this machine: their ports, processes, PID files, state file and packaged applications. */
@NullMarked
package io.ottla.cli.local;

import org.jspecify.annotations.NullMarked;
