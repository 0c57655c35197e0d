/** Runs a controller and a broker in one process. The two roles share only the process and its internal listener. */
@NullMarked
package io.ottla.standalone;

import org.jspecify.annotations.NullMarked;
