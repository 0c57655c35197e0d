/** The REST API of topic schemas. */
@NullMarked
package io.ottla.broker.http.api.schema;

import org.jspecify.annotations.NullMarked;
