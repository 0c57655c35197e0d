/** The controller: a Raft quorum that replicates the cluster metadata, and the state machine that its leader runs. */
@NullMarked
package io.ottla.controller;

import org.jspecify.annotations.NullMarked;
