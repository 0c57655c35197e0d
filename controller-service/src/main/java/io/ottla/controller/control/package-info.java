/** The active controller's metadata logic: pure functions from an image and a request to records and a response. */
@NullMarked
package io.ottla.controller.control;

import org.jspecify.annotations.NullMarked;
