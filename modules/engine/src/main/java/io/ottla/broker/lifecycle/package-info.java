/**
 * The broker's cluster membership: directory identity, registration, heartbeats, fencing, the lease and controlled
 * shutdown.
 */
@NullMarked
package io.ottla.broker.lifecycle;

import org.jspecify.annotations.NullMarked;
