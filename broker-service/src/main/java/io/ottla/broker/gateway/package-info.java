/** The entry point through which the client protocols reach the features. */
@NullMarked
package io.ottla.broker.gateway;

import org.jspecify.annotations.NullMarked;
