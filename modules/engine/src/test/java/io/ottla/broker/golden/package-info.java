/** Support for the tests that compare requests and state records with the bytes of released builds. */
@NullMarked
package io.ottla.broker.golden;

import org.jspecify.annotations.NullMarked;
