/**
 * The way of clients to the cluster: who they are, and gateways that let each do only what it may. What is decided is
 * in {@link io.ottla.common.access} and {@link io.ottla.broker.security}.
 */
@NullMarked
package io.ottla.broker.access;

import org.jspecify.annotations.NullMarked;
