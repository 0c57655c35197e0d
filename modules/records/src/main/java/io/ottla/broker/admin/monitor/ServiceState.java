package io.ottla.broker.admin.monitor;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;

/** The state of a broker according to the metadata. */
public enum ServiceState {
  ACTIVE,
  SHUTTING_DOWN,
  FENCED,
  /** The broker was removed from the cluster. */
  UNREGISTERED;

  static ServiceState of(MetadataImage image, int brokerId) {
    return image.broker(brokerId).map(ServiceState::of).orElse(UNREGISTERED);
  }

  static ServiceState of(BrokerRegistration broker) {
    return broker.fenced() ? FENCED : broker.inControlledShutdown() ? SHUTTING_DOWN : ACTIVE;
  }
}
