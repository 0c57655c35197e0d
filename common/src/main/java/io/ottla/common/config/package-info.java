/** A node's settings, which are read once at start-up and validated together. */
@NullMarked
package io.ottla.common.config;

import org.jspecify.annotations.NullMarked;
