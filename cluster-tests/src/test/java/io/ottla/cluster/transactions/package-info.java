/** Tests of transactions on clusters of real processes. */
@NullMarked
package io.ottla.cluster.transactions;

import org.jspecify.annotations.NullMarked;
