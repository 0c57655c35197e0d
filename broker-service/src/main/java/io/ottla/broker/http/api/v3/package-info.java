/** The v3 REST API: a thin adapter over {@link io.ottla.broker.admin}, with one subpackage for each feature. */
@NullMarked
package io.ottla.broker.http.api.v3;

import org.jspecify.annotations.NullMarked;
