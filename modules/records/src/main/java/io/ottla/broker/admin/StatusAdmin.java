package io.ottla.broker.admin;

import io.ottla.broker.lifecycle.LogDirReport;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import java.util.List;
import java.util.function.Supplier;

/** Operations that read state outside the metadata: this broker's log directories and the controller quorum. */
public final class StatusAdmin {
  private final AuthorizedAdmin cluster;
  private final Sources sources;

  /** @param quorum queries the active controller, and throws if there is none */
  public record Sources(Supplier<List<LogDirReport>> logDirs, Supplier<QuorumStatusResponse> quorum) {}

  public StatusAdmin(AuthorizedAdmin cluster, Sources sources) {
    this.cluster = cluster;
    this.sources = sources;
  }

  /** Returns this broker's log directories, with all replicas. As in Kafka, no topic permission is needed. */
  public List<LogDirReport> logDirs() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return sources.logDirs().get();
  }

  /** Returns the active controller's view of the quorum. */
  public QuorumStatusResponse quorum() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return sources.quorum().get();
  }
}
