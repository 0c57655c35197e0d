package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.Optional;

/**
 * Identifies the brokers that have never been in service at their advertised internal address. A changed address is
 * marked in the metadata log, so that neither a restart of the broker nor a new controller skips its verification.
 */
final class NewAddresses {
  private static final ConfigResource CHANGED = new ConfigResource(ConfigResource.Type.CLUSTER, "changed addresses");

  private NewAddresses() {
  }

  static boolean needsVerification(MetadataImage image, BrokerRegistration broker) {
    return broker.lastActiveEpoch() == BrokerRegistration.NEVER_ACTIVE || isMarked(image, broker.brokerId());
  }

  static Optional<MetadataRecord> recordOfRegistration(MetadataImage image, RegisterBrokerCommand command) {
    int id = command.brokerId();
    return image.broker(id).filter(_ -> !isMarked(image, id))
        .flatMap(old -> old.endpoint(Endpoint.INTERNAL)).filter(old -> !command.endpoints().contains(old))
        .map(_ -> new ConfigRecord(CHANGED, Integer.toString(id), "true"));
  }

  static Optional<MetadataRecord> recordOfUnfencing(MetadataImage image, int brokerId) {
    return isMarked(image, brokerId) ? Optional.of(new ConfigRecord(CHANGED, Integer.toString(brokerId), null))
        : Optional.empty();
  }

  private static boolean isMarked(MetadataImage image, int brokerId) {
    return image.configs(CHANGED).containsKey(Integer.toString(brokerId));
  }
}
