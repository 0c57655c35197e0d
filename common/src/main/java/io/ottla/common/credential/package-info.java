/** The server side of authentication between nodes: sessions, signature checks and replay protection. Pure. */
@NullMarked
package io.ottla.common.credential;

import org.jspecify.annotations.NullMarked;
