/**
 * The parts of the REST API that all endpoints share: filters, content negotiation, body parsing and error responses.
 */
@NullMarked
package io.ottla.broker.http.api;

import org.jspecify.annotations.NullMarked;
