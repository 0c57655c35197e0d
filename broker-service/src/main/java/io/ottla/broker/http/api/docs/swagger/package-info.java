/** Swagger UI, and the groups of operations that it shows instead of the complete OpenAPI document. */
@NullMarked
package io.ottla.broker.http.api.docs.swagger;

import org.jspecify.annotations.NullMarked;
