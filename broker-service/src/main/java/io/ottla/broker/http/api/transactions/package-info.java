/** The REST API of transactions. */
@NullMarked
package io.ottla.broker.http.api.transactions;

import org.jspecify.annotations.NullMarked;
