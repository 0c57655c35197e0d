/** The commands that administer access control: users, API keys, ACLs and quotas. */
@NullMarked
package io.ottla.cli.access;

import org.jspecify.annotations.NullMarked;
