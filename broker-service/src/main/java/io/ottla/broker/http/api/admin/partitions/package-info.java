/** The v3 routes for partitions, their replicas, reassignments and leader elections. */
@NullMarked
package io.ottla.broker.http.api.admin.partitions;

import org.jspecify.annotations.NullMarked;
