/** The v3 routes that produce records, as a stream on an open request or as a batch. */
@NullMarked
package io.ottla.broker.http.api.v3.produce;

import org.jspecify.annotations.NullMarked;
