package io.ottla.cli.bench;

import org.apache.hc.core5.http.ClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/** The sequence of requests that one connection sends. Not thread-safe. */
interface Script {
  Endpoint server();

  /** Returns the next request, or null at the end. */
  @Nullable
  ClassicHttpRequest next();

  /** Returns the number of records in the response to the last request, or throws if it is not a full success. */
  int verify(Response response);

  default Response newResponse() {
    return new Response(null);
  }

  /** Returns the connection's buffer size. The default is small, because a run may have thousands of connections. */
  default int bufferBytes() {
    return 4 << 10;
  }

  /** Returns whether a rejection by an overloaded server is counted instead of ending the run. */
  default boolean toleratesOverload() {
    return false;
  }
}
