/** Token buckets for the quotas of clients. */
@NullMarked
package io.ottla.broker.security.quota;

import org.jspecify.annotations.NullMarked;
