/** The JSON form that all resources of the v3 REST API share. */
@NullMarked
package io.ottla.broker.http.api.v3;

import org.jspecify.annotations.NullMarked;
