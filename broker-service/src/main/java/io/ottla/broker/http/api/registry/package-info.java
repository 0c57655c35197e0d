/** The routes of Confluent's Schema Registry API. */
@NullMarked
package io.ottla.broker.http.api.registry;

import org.jspecify.annotations.NullMarked;
