package io.ottla.broker.remote.s3;

import java.time.Duration;

/**
 * The time limits of requests to the bucket.
 *
 * @param stall the limit for connecting, and for each wait for the server's next bytes
 * @param minBytesPerSecond the rate below which a transfer counts as stalled
 */
record Timeouts(Duration stall, long minBytesPerSecond) {
  static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(10), 128 * 1024);

  /** Returns the limit for one attempt that transfers this many bytes. */
  Duration attempt(long bytes) {
    return stall.plusMillis(bytes * 1_000 / minBytesPerSecond);
  }

  /** Returns the limit for all attempts of a request and the pauses between them. */
  Duration request(long bytes) {
    return attempt(bytes).multipliedBy(2);
  }
}
