/** The JSON wire format of the messages between controllers, with validation of all incoming fields. */
@NullMarked
package io.ottla.controller.http;

import org.jspecify.annotations.NullMarked;
