/**
 * The storage interfaces that the partition log depends on. They are implemented by real files, and by a fake for tests
 * that loses unflushed data.
 */
@NullMarked
package io.ottla.broker.log.port;

import org.jspecify.annotations.NullMarked;
