@NullMarked
package io.ottla.broker.restore;

import org.jspecify.annotations.NullMarked;
