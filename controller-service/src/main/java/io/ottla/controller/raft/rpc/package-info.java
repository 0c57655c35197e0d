/** One handler for each Raft RPC. Each handler follows the protocol's specification rule by rule. */
@NullMarked
package io.ottla.controller.raft.rpc;

import org.jspecify.annotations.NullMarked;
