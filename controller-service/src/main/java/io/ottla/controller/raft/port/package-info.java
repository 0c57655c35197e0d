/**
 * The storage interfaces that the Raft core and its driver depend on. Each interface has one contract test suite, which
 * every implementation and fake must pass.
 */
@NullMarked
package io.ottla.controller.raft.port;

import org.jspecify.annotations.NullMarked;
