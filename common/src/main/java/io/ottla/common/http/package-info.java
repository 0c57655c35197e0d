/** The HTTP infrastructure shared by brokers and controllers: the internal server and the clients for other nodes. */
@NullMarked
package io.ottla.common.http;

import org.jspecify.annotations.NullMarked;
