/** The transaction coordinator: a state machine for the transactional ids of one partition of an internal topic. */
@NullMarked
package io.ottla.broker.transaction.core;

import org.jspecify.annotations.NullMarked;
