@NullMarked
package io.ottla.broker.schema;

import org.jspecify.annotations.NullMarked;
