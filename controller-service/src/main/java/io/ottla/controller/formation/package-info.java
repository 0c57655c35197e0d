/**
 * Cluster bootstrap (formation): the one-time procedure in which the configured controllers unanimously form a quorum.
 * The package does no I/O itself and reaches the disk and the peers through interfaces.
 */
@NullMarked
package io.ottla.controller.formation;

import org.jspecify.annotations.NullMarked;
