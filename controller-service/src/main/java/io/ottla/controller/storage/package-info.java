/**
 * The controller's files: the metadata log, the term and vote, and the identity. All writes are ordered so that the
 * files remain consistent after a power failure.
 */
@NullMarked
package io.ottla.controller.storage;

import org.jspecify.annotations.NullMarked;
