package io.ottla.broker.http.outbound;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Opens the streams from and to a broker when it enters service. The first of a process take tens of milliseconds, and
 * a broker that leads nothing would else get them in a failover, while clients wait.
 */
public final class StreamOpener implements MetadataListener {
  private final int brokerId;
  private final LongSupplier brokerEpoch;
  private final Consumer<Endpoint> open;

  /**
   * @param brokerEpoch of this process: metadata from before it may name addresses that are long gone
   * @param open opens the stream to a peer, and returns at once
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
