/**
 * The runtime of all coordinators. It loads a feature's state machine from a partition of an internal topic, runs its
 * requests under a lock, responds after the commit, and routes requests to the right broker. It knows no feature.
 */
@NullMarked
package io.ottla.broker.coordinator;

import org.jspecify.annotations.NullMarked;
