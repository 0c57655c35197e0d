package io.ottla.cli.bench;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What one connection sends, request after request. One thread. */
interface Script {
  Endpoint server();

  /** The next request, ready to be read out; null when there is nothing left to send. */
  @Nullable
  ByteBuffer next();

  /** Judges the response to the last request and returns the records in it; throws when it is not a full success. */
  int answered(HttpResponseReader response);

  /** What reads its responses. */
  default HttpResponseReader reader() {
    return new HttpResponseReader();
  }

  /** Whether the refusal of an overloaded server is counted, instead of being judged. */
  default boolean goesOnWhenRefused() {
    return false;
  }
}
