package io.ottla.broker.kafka.api.records;

import io.ottla.broker.lifecycle.Leases;
import java.util.List;

/** A condition in which partition 0 of a topic temporarily rejects batches, although no other broker takes over. */
enum Outage {
  PAUSE,
  NO_LEASE,
  NO_LEADER,
  TOO_FEW_REPLICAS,
  FULL_DISK,
  OUTDATED_ACLS;

  void begin(TestBroker broker, String topic) {
    switch (this) {
      case PAUSE -> broker.pause();
      case NO_LEASE -> Leases.revoke(broker.session);
      case NO_LEADER -> broker.change(topic, List.of(1), -1, 1);
      case TOO_FEW_REPLICAS -> broker.change(topic, List.of(1), null, 2);
      case FULL_DISK -> broker.disk.setRoom(0);
      case OUTDATED_ACLS -> broker.aclsOutdated = true;
    }
  }

  void end(TestBroker broker, String topic) {
    switch (this) {
      case PAUSE, NO_LEASE -> Leases.grant(broker.session);
      case NO_LEADER -> broker.change(topic, List.of(1), 1, 1);
      case TOO_FEW_REPLICAS -> broker.change(topic, List.of(1), null, 1);
      case FULL_DISK -> broker.disk.setRoom(Long.MAX_VALUE / 2);
      case OUTDATED_ACLS -> broker.aclsOutdated = false;
    }
  }
}
