/** The controller's Spring configuration, health checks, start-up and shutdown. */
@NullMarked
package io.ottla.controller.boot;

import org.jspecify.annotations.NullMarked;
