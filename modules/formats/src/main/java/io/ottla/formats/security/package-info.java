/** Password hashing and request signing, shared by brokers, controllers and the CLI. This package does no I/O. */
@NullMarked
package io.ottla.formats.security;

import org.jspecify.annotations.NullMarked;
