/** The state of the schema registry: schemas, subjects with their versions, and settings. */
@NullMarked
package io.ottla.common.metadata.registry;

import org.jspecify.annotations.NullMarked;
