package io.ottla.broker.catalog;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What a broker knows that has applied all of a {@link MetadataLog}. */
public class MetadataLogView implements BrokerView {
  private final int brokerId;
  private final MetadataLog log;
  private final List<Long> awaited = new ArrayList<>();

  public MetadataLogView(int brokerId, MetadataLog log) {
    this.brokerId = brokerId;
    this.log = log;
  }

  /** Indexes that were waited for. */
  public List<Long> awaited() {
    return awaited;
  }

  @Override
  public int brokerId() {
    return brokerId;
  }

  @Override
  public long brokerEpoch() {
    return image().broker(brokerId).orElseThrow().brokerEpoch();
  }

  @Override
  public String clusterId() {
    return MetadataLog.CLUSTER;
  }

  @Override
  public MetadataImage image() {
    return log.image();
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    awaited.add(index);
    return log.end() >= index;
  }
}
