/**
 * All code that imports or extends Tomcat. Tomcat's internals can change in any patch release and still compile, so run
 * the tests tagged {@code tomcat} after an upgrade.
 */
@NullMarked
package io.ottla.common.tomcat;

import org.jspecify.annotations.NullMarked;
