/** The leader's work on tiered partitions: uploads, retention, and the deletion of objects. */
@NullMarked
package io.ottla.broker.remote.upload;

import org.jspecify.annotations.NullMarked;
