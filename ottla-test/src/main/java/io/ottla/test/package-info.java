/**
 * Starts Ottla in an application's tests. {@link io.ottla.test.OttlaCluster} runs nodes as local processes,
 * {@link io.ottla.test.OttlaExtension} ties such a cluster to JUnit's lifecycle, and
 * {@link io.ottla.test.OttlaContainer} runs a node with Testcontainers.
 */
@NullMarked
package io.ottla.test;

import org.jspecify.annotations.NullMarked;
