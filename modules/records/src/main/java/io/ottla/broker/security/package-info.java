/** Authenticates clients and enforces ACLs and quotas on their operations, independently of the protocol. */
@NullMarked
package io.ottla.broker.security;

import org.jspecify.annotations.NullMarked;
