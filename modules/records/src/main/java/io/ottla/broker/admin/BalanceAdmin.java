package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse;
import io.ottla.common.wire.admin.BalanceResponse.Kind;
import io.ottla.common.wire.admin.BalanceResponse.Obstacle;
import java.util.List;

/** Admin operations on the controller's plan for repairing and balancing replicas. */
public final class BalanceAdmin {
  private final AuthorizedAdmin cluster;

  public BalanceAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** @param visibleMoves the listed moves whose topics the caller may describe; the totals count all moves */
  public record Plan(BalanceResponse response, List<BalanceResponse.Move> visibleMoves) {}

  public Plan plan() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return filtered(cluster.query(new BalanceRequest(false)));
  }

  /** Makes the controller execute plans until one is empty. A repeated request has no further effect. */
  public Plan execute() {
    cluster.requireOnCluster(AclOperation.ALTER);
    return filtered(cluster.administer(new BalanceRequest(true), BalanceAdmin::requireStarted));
  }

  private static void requireStarted(BalanceResponse response) {
    for (Obstacle obstacle : response.obstacles()) {
      if (!response.running() && (obstacle.kind() == Kind.TOO_MANY_FENCED || obstacle.kind() == Kind.QUORUM_RECOVERY)) {
        throw ErrorCode.BALANCE_PAUSED.exception(obstacle.message());
      }
    }
  }

  private Plan filtered(BalanceResponse response) {
    return new Plan(response,
        response.moves().stream().filter(move -> cluster.allows(AclOperation.DESCRIBE, move.topic())).toList());
  }
}
