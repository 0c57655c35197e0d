/** Users, API keys, ACLs and quotas as stored in the metadata, and the authorizer. This package does no I/O. */
@NullMarked
package io.ottla.common.security;

import org.jspecify.annotations.NullMarked;
