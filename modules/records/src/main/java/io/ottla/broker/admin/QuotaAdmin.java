package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Quota;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Operations on quotas that, as in Kafka, require the permissions for the cluster's settings. */
public final class QuotaAdmin {
  private final AuthorizedAdmin cluster;

  public QuotaAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns each entity's quotas by key. */
  public Map<QuotaEntity, ? extends Map<String, Double>> list() {
    cluster.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    return cluster.image().security().quotas();
  }

  /** Applies the changes atomically. */
  public void alter(List<QuotaChange> changes, boolean validateOnly) {
    cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    for (QuotaChange change : changes) {
      Quota.problem(change.entity(), change.key(), change.value())
          .or(() -> change.value() == null ? Optional.empty() : change.entity().mistake()).ifPresent(problem -> {
            throw ErrorCode.INVALID_REQUEST.exception(problem);
          });
    }
    if (!validateOnly && !changes.isEmpty()) {
      cluster.administer(AlterSecurityRequest.ofQuotas(changes));
    }
  }
}
