/** The fetch path: reads and offset lookups at the leaders of one or several partitions. */
@NullMarked
package io.ottla.broker.gateway.fetch;

import org.jspecify.annotations.NullMarked;
