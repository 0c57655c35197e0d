/** The operations of {@code ottla storage}: status, sync and adoption. */
@NullMarked
package io.ottla.broker.admin.storage;

import org.jspecify.annotations.NullMarked;
