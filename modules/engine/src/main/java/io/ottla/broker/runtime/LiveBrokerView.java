package io.ottla.broker.runtime;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The {@link BrokerView} of a running broker, backed by its session and its metadata cache. Thread-safe. */
public final class LiveBrokerView implements BrokerView {
  private final BrokerSession session;
  private final MetadataCatalog catalog;
  private final LongSupplier recordClock;
  private final LongSupplier scheduleClock;
  private final Progress progress;

  /** Queries the controller for the metadata commit index as of some time after the call has started. */
  @FunctionalInterface
  public interface Progress {
    /** Returns the commit index, or a negative value if no controller responds within {@code maxWaitMs}. */
    long fetchCommitIndex(long maxWaitMs) throws InterruptedException;
  }

  public LiveBrokerView(BrokerSession session, MetadataCatalog catalog, LongSupplier recordClock,
      LongSupplier scheduleClock, Progress progress) {
    this.recordClock = recordClock;
    this.scheduleClock = scheduleClock;
    this.progress = progress;
    this.session = session;
    this.catalog = catalog;
  }

  @Override
  public int brokerId() {
    return session.brokerId();
  }

  @Override
  public long brokerEpoch() {
    return session.brokerEpoch();
  }

  @Override
  public String clusterId() {
    return session.clusterId();
  }

  @Override
  public MetadataImage image() {
    return catalog.image();
  }

  @Override
  public Optional<String> levelProblem() {
    return session.levelProblem();
  }

  @Override
  public boolean outdated() {
    return session.outdated();
  }

  @Override
  public long recordTimeMs() {
    return recordClock.getAsLong();
  }

  @Override
  public long scheduleTimeMs() {
    return scheduleClock.getAsLong();
  }

  @Override
  public boolean heardWithin(int ms) {
    return session.heardWithin(ms);
  }

  @Override
  public boolean catchUp(Duration timeout) throws InterruptedException {
    long committed = progress.fetchCommitIndex(timeout.toMillis());
    return committed >= 0 && catalog.await(committed, timeout);
  }

  @Override
  public boolean stopped() {
    return catalog.isClosed();
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) throws InterruptedException {
    return catalog.await(index, timeout);
  }
}
