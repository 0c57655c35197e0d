/** The routes of live tails. */
@NullMarked
package io.ottla.broker.http.api.records.tail;

import org.jspecify.annotations.NullMarked;
