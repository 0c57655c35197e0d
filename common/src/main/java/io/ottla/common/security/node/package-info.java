/** Authentication between nodes: sessions and replay protection. */
@NullMarked
package io.ottla.common.security.node;

import org.jspecify.annotations.NullMarked;
