/** The JSON form of metadata log entries and snapshots. */
@NullMarked
package io.ottla.common.metadata.json;

import org.jspecify.annotations.NullMarked;
