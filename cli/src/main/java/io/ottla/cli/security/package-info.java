/** The credentials with which the CLI authenticates: passwords, tokens, node secrets and TLS certificates. */
@NullMarked
package io.ottla.cli.security;

import org.jspecify.annotations.NullMarked;
