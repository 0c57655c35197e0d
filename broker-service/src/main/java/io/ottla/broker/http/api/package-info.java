/** Code that all REST endpoints share: filters, content negotiation, body parsing and error responses. */
@NullMarked
package io.ottla.broker.http.api;

import org.jspecify.annotations.NullMarked;
