/** Selects the implementation of a schema format. */
@NullMarked
package io.ottla.broker.registry.format.provider;

import org.jspecify.annotations.NullMarked;
