package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import java.util.List;

/**
 * Allocates blocks of producer ids. The next free id is stored in the metadata, and a broker receives its block only
 * after the entry that advances that id is committed. A failure may therefore waste ids, but no id is allocated twice.
 * This class is stateless.
 */
final class ProducerIdControl {
  /** The number of ids in a block. */
  static final int BLOCK = 1_000;

  private ProducerIdControl() {
  }

  static Decision<AllocateProducerIdsResponse> allocate(MetadataImage image, AllocateProducerIdsRequest request) {
    BrokerRegistration broker = image.brokers().get(request.brokerId());
    if (broker == null) {
      return Decision.reject(ErrorCode.UNKNOWN_BROKER, "Broker " + request.brokerId() + " is not registered.",
          image.index());
    }
    if (broker.brokerEpoch() != request.brokerEpoch()) {
      return Decision.reject(ErrorCode.STALE_BROKER_EPOCH, "Broker " + request.brokerId() + " has epoch "
          + broker.brokerEpoch() + ", not " + request.brokerEpoch() + ".", image.index());
    }
    long first = image.nextProducerId();
    return Decision.accept(
        List.of(new MetadataRecord.ProducerIds(request.brokerId(), request.brokerEpoch(), first + BLOCK)),
        new AllocateProducerIdsResponse(first, BLOCK), image.index());
  }
}
