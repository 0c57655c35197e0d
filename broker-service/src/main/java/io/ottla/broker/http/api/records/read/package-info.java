/** The routes that read records, and the JSON form of records. */
@NullMarked
package io.ottla.broker.http.api.records.read;

import org.jspecify.annotations.NullMarked;
