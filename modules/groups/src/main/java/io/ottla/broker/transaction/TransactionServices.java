package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.ProducerIdSource;
import io.ottla.broker.coordinator.ProducerKind;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import java.util.function.Supplier;

/**
 * What the transaction coordinators of a broker share.
 *
 * @param maxTimeoutMs the setting {@code transaction.max.timeout.ms}
 */
public record TransactionServices(BrokerView view, MarkerWriter markers, ProducerIdSource producerIds,
    TransactionMemory memory, int maxTimeoutMs, Supplier<Now> time, Scheduler scheduler) {
  long newProducerId(boolean forBroker) {
    return (forBroker ? ProducerKind.BROKER : ProducerKind.CLIENT).idsFrom(producerIds).next()
        .orElseThrow(
            () -> ErrorCode.BUSY.exception("The controllers have not allocated a producer id yet. Retry the request."));
  }

  /**
   * Returns whether the broker with this epoch may still serve clients; true if the epoch is newer than the metadata.
   */
  boolean isInService(long brokerEpoch) {
    MetadataImage image = view.image();
    return brokerEpoch > image.index() || image.brokers().values().stream()
        .anyMatch(broker -> broker.brokerEpoch() == brokerEpoch && !broker.fenced());
  }
}
