/** Clock abstractions. The deterministic cores receive times as arguments, and only their adapters read a clock. */
@NullMarked
package io.ottla.common.time;

import org.jspecify.annotations.NullMarked;
