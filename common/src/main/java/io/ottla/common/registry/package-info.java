/** The active controller's decisions about changes to the schema registry. */
@NullMarked
package io.ottla.common.registry;

import org.jspecify.annotations.NullMarked;
