/** The REST API of records. This package dispatches the most frequent routes without Spring MVC. */
@NullMarked
package io.ottla.broker.http.api.records;

import org.jspecify.annotations.NullMarked;
