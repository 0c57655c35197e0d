/** Enforces ACLs and writes the audit log, on brokers and controllers alike. */
@NullMarked
package io.ottla.common.security.access;

import org.jspecify.annotations.NullMarked;
