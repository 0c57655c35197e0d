/**
 * The load generator must not lie: tests of its HTTP reading, its schedule, its figures, and of its refusal to count
 * failures.
 */
@NullMarked
package io.ottla.cli.bench;

import org.jspecify.annotations.NullMarked;
