/**
 * Keeps log directories in order: failures of their storage, retention, cleaning, and the checkpoints that make a
 * restart quick.
 */
@NullMarked
package io.ottla.broker.maintenance;

import org.jspecify.annotations.NullMarked;
