/** The interfaces that every schema format implements, and the wire format of keys and values. */
@NullMarked
package io.ottla.broker.registry.format;

import org.jspecify.annotations.NullMarked;
