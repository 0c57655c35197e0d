package io.ottla.broker.catalog;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;

/** What a broker knows whose metadata do not change. Nothing is waited for. */
public class FixedView implements BrokerView {
  private final int brokerId;
  private final long brokerEpoch;
  private final MetadataImage image;

  public FixedView(int brokerId, long brokerEpoch, MetadataImage image) {
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.image = image;
  }

  @Override
  public int brokerId() {
    return brokerId;
  }

  @Override
  public long brokerEpoch() {
    return brokerEpoch;
  }

  @Override
  public String clusterId() {
    return MetadataLog.CLUSTER;
  }

  @Override
  public MetadataImage image() {
    return image;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    Thread.yield(); // callers that try again let the thread run that they wait for
    return image().index() >= index;
  }
}
