/**
 * Consumer groups: their coordinators, authorized operations, polls and tails, requests between brokers and metrics.
 */
@NullMarked
package io.ottla.broker.group;

import org.jspecify.annotations.NullMarked;
