/** The workloads that produce and consume records, and write every request to the history. */
@NullMarked
package io.ottla.cluster.faults.records;

import org.jspecify.annotations.NullMarked;
