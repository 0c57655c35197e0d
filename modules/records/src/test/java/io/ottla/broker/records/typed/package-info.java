@NullMarked
package io.ottla.broker.records.typed;

import org.jspecify.annotations.NullMarked;
