/** Writes and reads the objects and manifests of remote logs, and commits them at the controller. */
@NullMarked
package io.ottla.broker.remote.store;

import org.jspecify.annotations.NullMarked;
