/**
 * The Raft core, a pure state machine ({@code step(input, now) -> output}) that uses no threads, clocks, disk or
 * network.
 */
@NullMarked
package io.ottla.controller.raft;

import org.jspecify.annotations.NullMarked;
