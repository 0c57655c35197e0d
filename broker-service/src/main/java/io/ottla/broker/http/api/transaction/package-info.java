/** The REST API of transactions. */
@NullMarked
package io.ottla.broker.http.api.transaction;

import org.jspecify.annotations.NullMarked;
