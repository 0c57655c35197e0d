/** The broker's side of the schema registry: parsing, lookups, compatibility checks and permissions. */
@NullMarked
package io.ottla.broker.registry;

import org.jspecify.annotations.NullMarked;
