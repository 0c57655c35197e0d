/** Tests of the console's views of the cluster. */
@NullMarked
package io.ottla.broker.admin.monitor;

import org.jspecify.annotations.NullMarked;
