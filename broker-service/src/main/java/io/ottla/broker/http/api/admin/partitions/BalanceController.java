package io.ottla.broker.http.api.admin.partitions;

import io.ottla.broker.admin.BalanceAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.wire.admin.BalanceResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Shows and executes the controller's plan for repairing and balancing replicas. */
@Tag(name = "Partitions")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/balance", produces = MediaTypes.JSON)
public final class BalanceController {

  @Operation(operationId = "describeBalance", summary = "Get the plan that repairs and balances the replicas",
      description = "The controller computes a new plan for each request, and changes nothing.")
  @ApiResponse(responseCode = "200", description = "The cluster is balanced if there are no moves and no obstacles.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @GetMapping
  BalanceResource describe(BalanceAdmin balance, Resources at) {
    return resource(at, balance.plan());
  }

  @Operation(operationId = "executeBalance", summary = "Repair and balance the replicas once", description = """
      The controller reassigns partitions until its plan is empty, whatever the value of `replica.balance.mode`. The \
      request is idempotent. Returns 409 while more than 40% of the brokers are fenced, and during a quorum \
      recovery.""")
  @ApiResponse(responseCode = "202", description = "The first plan of the run. Poll until `is_running` is false.")
  @PostMapping
  @ResponseStatus(HttpStatus.ACCEPTED)
  BalanceResource execute(BalanceAdmin balance, Resources at) {
    return resource(at, balance.execute());
  }

  @ApiDoc(example = """
      {'kind':'KafkaBalance','metadata':{'self':'/balance','resource_name':'/balance'},'cluster_id':'c1','mode':'auto',
      'is_running':false,'moves_in_progress':0,'total_moves':1,'total_bytes':1048576,'moves':[{'topic_name':'orders',
      'partition_id':0,'replicas':[101,102,103],'target_replicas':[101,102,104],'bytes':1048576,'reason':'LOST_BROKER',
      'message':'Broker 103 is lost.'}],'obstacles':[],'brokers':[{'broker_id':104,'rack':'a',
      'state':'IN_SERVICE','replicas':0,'planned_replicas':1,'disk_percent':2,'planned_disk_percent':3}]}""")
  record BalanceResource(String kind, Metadata metadata, String clusterId,
      @Schema(description = "The value of `replica.balance.mode`: `off`, `repair` or `auto`.") String mode,
      @Schema(description = "Whether a requested run has not ended yet.") boolean isRunning,
      @Schema(description = "The reassignments in progress, whatever has started them.") int movesInProgress,
      @Schema(description = "The moves of the whole plan, without those in progress.") int totalMoves,
      @Schema(description = "The bytes that these moves copy.") long totalBytes,
      @Schema(description = "The first 1,000 moves, of the topics that are visible.") List<BalanceMove> moves,
      @Schema(description = "Why moves are delayed, or why the plan leaves a problem.") List<BalanceObstacle> obstacles,
      List<BalanceBroker> brokers) {}

  record BalanceMove(String topicName, int partitionId, List<Integer> replicas, List<Integer> targetReplicas,
      long bytes,
      @Schema(description = """
          `LOST_BROKER`, `REPLICATION_FACTOR`, `RACK`, `FULL_DISK`, `TOPIC_REPLICAS`, `BROKER_REPLICAS` or \
          `PREFERRED_LEADER`. Later versions may add reasons.""") String reason,
      String message) {}

  record BalanceObstacle(@Schema(description = """
      `TOO_MANY_FENCED` and `QUORUM_RECOVERY` stop all moves. `BROKER_RESTARTING`, `BROKER_DEGRADED`, \
      `DECOMMISSIONING`, `SIZES_UNKNOWN` \
      and `BROKERS_CHANGED` delay balancing. `NO_LEADER`, `NO_TARGET`, `FULL_DISK` and `UNEVEN` remain after the plan. \
      Later versions may add reasons.""") String reason, String message) {}

  record BalanceBroker(int brokerId, @Nullable String rack,
      @Schema(description = "`IN_SERVICE`, `DEGRADED`, `RESTARTING`, `LOST` or `DECOMMISSIONING`.") String state,
      int replicas,
      int plannedReplicas,
      @Schema(description = "Null until the broker has reported its disk usage.") @Nullable Integer diskPercent,
      @Nullable Integer plannedDiskPercent) {}

  private static BalanceResource resource(Resources at, BalanceAdmin.Plan plan) {
    BalanceResponse response = plan.response();
    List<BalanceMove> moves = plan.visibleMoves().stream().map(move -> new BalanceMove(move.topic(), move.partition(),
        move.from(), move.to(), move.bytes(), move.reason().name(), move.description())).toList();
    List<BalanceObstacle> obstacles =
        response.obstacles().stream().map(one -> new BalanceObstacle(one.kind().name(), one.message())).toList();
    List<BalanceBroker> brokers = response.brokers().stream().map(one -> new BalanceBroker(one.brokerId(), one.rack(),
        one.state().name(), one.replicas(), one.plannedReplicas(), one.diskPercent(), one.plannedDiskPercent()))
        .toList();
    return new BalanceResource("KafkaBalance", at.metadata("/balance", "/balance"), at.clusterId(), response.mode(),
        response.running(), response.movesInProgress(), response.totalMoves(), response.totalBytes(), moves, obstacles,
        brokers);
  }
}
