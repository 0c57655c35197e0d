/** The v3 routes for the cluster, its brokers and their maintenance. */
@NullMarked
package io.ottla.broker.http.api.admin.brokers;

import org.jspecify.annotations.NullMarked;
