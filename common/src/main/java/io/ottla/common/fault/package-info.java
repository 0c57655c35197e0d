/** Fault injection for tests. It is disabled unless {@code faults.enabled} is set. */
@NullMarked
package io.ottla.common.fault;

import org.jspecify.annotations.NullMarked;
