/**
 * Clients at work while things happen to real processes, the faults that are injected, and what is looked at when they
 * are over.
 */
@NullMarked
package io.ottla.cluster.faults;

import org.jspecify.annotations.NullMarked;
