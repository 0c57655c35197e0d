/** The v3 routes that list, create, grow and delete topics. */
@NullMarked
package io.ottla.broker.http.api.admin.topics;

import org.jspecify.annotations.NullMarked;
