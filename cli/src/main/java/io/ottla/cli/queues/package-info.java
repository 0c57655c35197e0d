/** The {@code queues} and {@code subscriptions} commands. */
@NullMarked
package io.ottla.cli.queues;

import org.jspecify.annotations.NullMarked;
