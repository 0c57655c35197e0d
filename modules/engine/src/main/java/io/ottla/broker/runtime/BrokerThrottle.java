package io.ottla.broker.runtime;

import io.ottla.broker.replica.ReplicationThrottle;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.ThrottleRate;
import io.ottla.common.time.MonotonicClock;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs a broker's {@link ReplicationThrottle} for one direction at the rate in the current metadata. Thread-safe. */
final class BrokerThrottle {
  private final ReplicationThrottle bucket = new ReplicationThrottle();
  private final Supplier<MetadataImage> image;
  private final Function<MetadataImage, ThrottleRate> rate;
  private final MonotonicClock clock;
  private long totalBytes;

  private BrokerThrottle(Supplier<MetadataImage> image, Function<MetadataImage, ThrottleRate> rate,
      MonotonicClock clock) {
    this.image = image;
    this.rate = rate;
    this.clock = clock;
  }

  static BrokerThrottle sending(int brokerId, Supplier<MetadataImage> image, MonotonicClock clock) {
    return new BrokerThrottle(image, now -> ThrottleRate.sending(now, brokerId), clock);
  }

  static BrokerThrottle receiving(int brokerId, Supplier<MetadataImage> image, MonotonicClock clock) {
    return new BrokerThrottle(image, now -> ThrottleRate.receiving(now, brokerId), clock);
  }

  /** See {@link ReplicationThrottle#acquire}. Each fetcher counts as a peer, so that no two use one grant. */
  synchronized long acquire(FetcherId fetcher) {
    return bucket.acquire(fetcher.key(), rate.apply(image.get()).bytesPerSecond(), clock.millis());
  }

  synchronized int grant() {
    return bucket.grant();
  }

  synchronized void charge(FetcherId fetcher, int bytes) {
    totalBytes += bytes;
    bucket.charge(fetcher.key(), bytes);
  }

  synchronized ThrottleStats.Direction stats() {
    return new ThrottleStats.Direction(totalBytes, rate.apply(image.get()).bytesPerSecond());
  }
}
