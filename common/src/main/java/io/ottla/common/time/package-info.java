/** Clock abstractions. Deterministic state machines receive times as arguments; only their adapters read a clock. */
@NullMarked
package io.ottla.common.time;

import org.jspecify.annotations.NullMarked;
