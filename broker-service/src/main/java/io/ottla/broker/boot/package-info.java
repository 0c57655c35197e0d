/** Spring configuration of a broker. All beans are declared explicitly in this package. */
@NullMarked
package io.ottla.broker.boot;

import org.jspecify.annotations.NullMarked;
