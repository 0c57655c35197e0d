/** The v3 routes that produce records, as a stream on an open request or as a batch. */
@NullMarked
package io.ottla.broker.http.api.records.produce.v3;

import org.jspecify.annotations.NullMarked;
