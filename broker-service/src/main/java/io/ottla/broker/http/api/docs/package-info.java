/** The OpenAPI document, which is generated from the controllers and completed with descriptions and examples. */
@NullMarked
package io.ottla.broker.http.api.docs;

import org.jspecify.annotations.NullMarked;
