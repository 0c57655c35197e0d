/** The operations of {@code ottla storage}: status and sync. */
@NullMarked
package io.ottla.broker.admin.storage;

import org.jspecify.annotations.NullMarked;
