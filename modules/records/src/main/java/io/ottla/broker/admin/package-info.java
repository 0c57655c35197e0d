/**
 * The administrative operations of the application layer, independent of any protocol. Each object serves one request
 * and authorizes the caller before it looks anything up, so that an error does not reveal what exists.
 */
@NullMarked
package io.ottla.broker.admin;

import org.jspecify.annotations.NullMarked;
