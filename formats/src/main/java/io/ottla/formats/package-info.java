/**
 * From what people send to keys and values, and back, the same for the brokers' REST API and the command line. Pure:
 * bytes in, bytes out.
 */
@NullMarked
package io.ottla.formats;

import org.jspecify.annotations.NullMarked;
