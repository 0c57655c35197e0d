package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Admin operations on brokers and on the metadata version. Any authenticated caller may list brokers. */
public final class BrokerAdmin {
  private final AuthorizedAdmin cluster;

  public BrokerAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns all registered brokers, including fenced ones, sorted by id. */
  public List<BrokerRegistration> list() {
    return List.copyOf(cluster.image().brokers().values());
  }

  public BrokerRegistration describe(int id) {
    return cluster.image().broker(id)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + id + " cannot be found."));
  }

  public List<BrokerLoad> statuses() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return list().stream().map(broker -> BrokerLoad.of(cluster.image(), broker)).toList();
  }

  public BrokerLoad status(int id) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return BrokerLoad.of(cluster.image(), describe(id));
  }

  /**
   * Returns the partitions that would fall below {@code min.insync.replicas} if the broker stopped now, based on the
   * controllers' latest metadata.
   */
  public List<BrokerLoad.RestartCost> restartCosts(int id) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    cluster.requireLatest();
    return BrokerLoad.restartCosts(cluster.image(), describe(id).brokerId());
  }

  /** Returns a sentence that names the degraded broker and the cause, if such a broker is in service. */
  public Optional<String> degradation() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    MetadataImage image = cluster.image();
    return Degradation.of(image).filter(verdict -> image.isActive(verdict.brokerId())).map(Degradation::message);
  }

  /** Removes a broker that has stopped and holds no replicas. */
  public void unregister(int id) {
    cluster.requireOnCluster(AclOperation.ALTER);
    cluster.administer(new UnregisterBrokerRequest(describe(id).brokerId()));
  }

  public BrokerLoad.Decommission describeDecommission(int id) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return BrokerLoad.decommission(cluster.image(), decommissioning(id));
  }

  /** Starts to reassign all replicas of a broker, which is unregistered once it has no replicas and has stopped. */
  public BrokerLoad.Decommission decommission(int id) {
    cluster.requireOnCluster(AclOperation.ALTER);
    BrokerRegistration broker = describe(id);
    cluster.administer(new DecommissionBrokerRequest(id, false));
    return BrokerLoad.decommission(cluster.image(), broker);
  }

  /** Cancels a broker's decommissioning. Reassignments in progress continue. */
  public void cancelDecommission(int id) {
    cluster.requireOnCluster(AclOperation.ALTER);
    cluster.administer(new DecommissionBrokerRequest(decommissioning(id).brokerId(), true));
  }

  private BrokerRegistration decommissioning(int id) {
    BrokerRegistration broker = describe(id);
    if (!cluster.image().isDecommissioning(id)) {
      throw ErrorCode.NOT_FOUND.exception("Broker " + id + " is not being decommissioned.");
    }
    return broker;
  }

  /** Returns the cluster's metadata version (level) and the versions that each node supports. */
  public UpdateFeaturesResponse features() {
    return cluster.administer(new UpdateFeaturesRequest(null, true, null));
  }

  /** Raises the metadata version to {@code level}, or if that is null, to the highest that this broker supports. */
  public UpdateFeaturesResponse upgradeFeatures(@Nullable Integer level, boolean validateOnly) {
    return cluster.administer(
        new UpdateFeaturesRequest(level == null ? MetadataLevel.SUPPORTED.max() : level, validateOnly, null));
  }
}
