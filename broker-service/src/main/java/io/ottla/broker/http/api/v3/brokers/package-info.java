/** The v3 routes for the cluster, its brokers and their maintenance. */
@NullMarked
package io.ottla.broker.http.api.v3.brokers;

import org.jspecify.annotations.NullMarked;
