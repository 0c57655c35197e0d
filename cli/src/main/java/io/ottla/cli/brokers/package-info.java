/** The {@code brokers} commands: status, restart checks and decommissioning. */
@NullMarked
package io.ottla.cli.brokers;

import org.jspecify.annotations.NullMarked;
