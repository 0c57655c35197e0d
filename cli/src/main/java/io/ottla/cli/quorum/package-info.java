/** The commands for the controller quorum, the metadata log and the feature level. */
@NullMarked
package io.ottla.cli.quorum;

import org.jspecify.annotations.NullMarked;
