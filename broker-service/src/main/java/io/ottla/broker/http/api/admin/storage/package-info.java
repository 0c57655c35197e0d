/** The routes of tiered storage. */
@NullMarked
package io.ottla.broker.http.api.admin.storage;

import org.jspecify.annotations.NullMarked;
