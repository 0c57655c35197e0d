/**
 * Who may do what, and how much of it: users, API keys, access control lists and quotas, as the metadata keep them.
 * Pure.
 */
@NullMarked
package io.ottla.common.security;

import org.jspecify.annotations.NullMarked;
