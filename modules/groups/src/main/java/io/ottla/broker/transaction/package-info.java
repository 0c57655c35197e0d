/**
 * Transactions and atomic writes: their coordinators, markers, authorized operations, requests between brokers and
 * metrics.
 */
@NullMarked
package io.ottla.broker.transaction;

import org.jspecify.annotations.NullMarked;
