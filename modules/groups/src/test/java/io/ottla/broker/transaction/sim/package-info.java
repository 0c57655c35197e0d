/** A deterministic simulation of transactions; see docs/internals/simulator.md. */
@NullMarked
package io.ottla.broker.transaction.sim;

import org.jspecify.annotations.NullMarked;
