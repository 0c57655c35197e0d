/** The HTTP clients with which a controller sends requests to other controllers. */
@NullMarked
package io.ottla.controller.http.outbound;

import org.jspecify.annotations.NullMarked;
