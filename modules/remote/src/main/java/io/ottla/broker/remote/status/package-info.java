/** The progress and the errors that the tasks of tiered storage report on one broker. */
@NullMarked
package io.ottla.broker.remote.status;

import org.jspecify.annotations.NullMarked;
