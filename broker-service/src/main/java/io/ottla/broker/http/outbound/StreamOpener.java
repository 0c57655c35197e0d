package io.ottla.broker.http.outbound;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Opens the connections (streams) between two brokers eagerly, when either becomes active. A process takes tens of
 * milliseconds to open its first streams. A broker that leads no partitions would otherwise incur this delay during a
 * failover, while clients are waiting.
 */
public final class StreamOpener implements MetadataListener {
  private final int brokerId;
  private final LongSupplier brokerEpoch;
  private final Consumer<Endpoint> open;

  /**
   * @param brokerEpoch returns this process's broker epoch; older metadata may contain obsolete addresses
   * @param open opens the connection to a peer without blocking
   */
  public StreamOpener(int brokerId, LongSupplier brokerEpoch, Consumer<Endpoint> open) {
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.open = open;
  }

  @Override
  public void onDelta(MetadataDelta delta) {
    if (delta.changedBrokers().isEmpty() || !isInService(delta.image())) {
      return;
    }
    boolean entered = !isInService(delta.before());
    for (BrokerRegistration peer : delta.image().brokers().values()) {
      if (peer.brokerId() != brokerId && peer.active()
          && (entered || delta.changedBrokers().contains(peer.brokerId()))) {
        peer.endpoint(Endpoint.INTERNAL).ifPresent(open);
      }
    }
  }

  private boolean isInService(MetadataImage image) {
    return image.broker(brokerId).filter(self -> self.active() && self.brokerEpoch() == brokerEpoch.getAsLong())
        .isPresent();
  }
}
