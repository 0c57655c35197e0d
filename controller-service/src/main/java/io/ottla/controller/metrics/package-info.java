/** The controller's metrics, under the names documented in the operations manual. */
@NullMarked
package io.ottla.controller.metrics;

import org.jspecify.annotations.NullMarked;
