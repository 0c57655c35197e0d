/** The names and contents of the objects that tiered storage keeps in the bucket. */
@NullMarked
package io.ottla.broker.remote.format;

import org.jspecify.annotations.NullMarked;
