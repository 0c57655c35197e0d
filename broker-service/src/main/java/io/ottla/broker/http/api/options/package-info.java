/** Checks the options of every request against the declarations of its route, and reports those without effect. */
@NullMarked
package io.ottla.broker.http.api.options;

import org.jspecify.annotations.NullMarked;
