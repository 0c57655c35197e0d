/** Creates topics from the objects that another cluster has left in the bucket. */
@NullMarked
package io.ottla.broker.restore;

import org.jspecify.annotations.NullMarked;
