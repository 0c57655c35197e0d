/** Admin requests that a broker forwards to the active controller, and their responses. */
@NullMarked
package io.ottla.common.wire.admin;

import org.jspecify.annotations.NullMarked;
