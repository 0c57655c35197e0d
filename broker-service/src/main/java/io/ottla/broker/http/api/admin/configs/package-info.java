/** The v3 routes for the settings of topics, of brokers and of the cluster. */
@NullMarked
package io.ottla.broker.http.api.admin.configs;

import org.jspecify.annotations.NullMarked;
