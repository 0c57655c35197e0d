/** Runs the transaction coordinators of this broker, and writes the markers of their decisions. */
@NullMarked
package io.ottla.broker.txn;

import org.jspecify.annotations.NullMarked;
