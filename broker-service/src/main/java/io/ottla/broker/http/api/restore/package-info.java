/** The routes with which {@code ottla restore} restores topics from the bucket. */
@NullMarked
package io.ottla.broker.http.api.restore;

import org.jspecify.annotations.NullMarked;
