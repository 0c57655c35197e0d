/**
 * The v3 routes for users, API keys, ACLs and quotas. Each handler declares the parameter that checks authorization
 * before its body parameter. Spring resolves them in order, so an unauthorized caller's body is never read.
 */
@NullMarked
package io.ottla.broker.http.api.admin.security;

import org.jspecify.annotations.NullMarked;
