/** Selects schemas from the registry for produced keys and values, and validates the records of typed topics. */
@NullMarked
package io.ottla.broker.records.typed;

import org.jspecify.annotations.NullMarked;
