/**
 * The v3 routes for users, API keys, ACLs and quotas. Each handler declares its admin parameter before its body
 * parameter. Spring resolves arguments in order, so an unauthorized caller is rejected before the body is read.
 */
@NullMarked
package io.ottla.broker.http.api.v3.security;

import org.jspecify.annotations.NullMarked;
