/** Password hashing and request signing, shared by brokers, controllers and the CLI. Pure. */
@NullMarked
package io.ottla.formats.security;

import org.jspecify.annotations.NullMarked;
