/**
 * The REST API of topics, brokers, settings and users: a thin adapter over {@link io.ottla.broker.admin}. This package
 * has the v2 routes, and its subpackages have the v3 routes.
 */
@NullMarked
package io.ottla.broker.http.api.admin;

import org.jspecify.annotations.NullMarked;
