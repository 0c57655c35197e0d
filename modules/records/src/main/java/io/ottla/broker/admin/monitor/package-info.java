/**
 * The read-only operations behind the console's views of the cluster. They combine this broker's metadata with reports
 * from other nodes. A value that a node did not report in time is null.
 */
@NullMarked
package io.ottla.broker.admin.monitor;

import org.jspecify.annotations.NullMarked;
