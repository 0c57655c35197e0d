/**
 * The produce, fetch, group and admin operations behind the client API. Any broker serves them, either locally or by
 * forwarding the request to the responsible leader, coordinator or controller.
 */
@NullMarked
package io.ottla.broker.gateway;

import org.jspecify.annotations.NullMarked;
