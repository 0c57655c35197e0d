/** Serves the files of the web console. The console's data comes from the REST API. */
@NullMarked
package io.ottla.broker.http.console;

import org.jspecify.annotations.NullMarked;
