/**
 * One replica of a partition: its log, its role, what is appended, read and fetched, and the requests that wait on it.
 */
@NullMarked
package io.ottla.broker.partition;

import org.jspecify.annotations.NullMarked;
