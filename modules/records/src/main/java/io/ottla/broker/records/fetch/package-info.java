/** The fetch path: reads and offset lookups at the leaders of one or several partitions. */
@NullMarked
package io.ottla.broker.records.fetch;

import org.jspecify.annotations.NullMarked;
