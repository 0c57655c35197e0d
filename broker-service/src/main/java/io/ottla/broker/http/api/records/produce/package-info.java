/** The v2 routes that produce records, and the parsers of their bodies. */
@NullMarked
package io.ottla.broker.http.api.records.produce;

import org.jspecify.annotations.NullMarked;
