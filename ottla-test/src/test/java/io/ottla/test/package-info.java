/** Tests. */
@NullMarked
package io.ottla.test;

import org.jspecify.annotations.NullMarked;
