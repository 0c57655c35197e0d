package io.ottla.broker.http.api.admin.brokers;

import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.BrokerLoad;
import io.ottla.broker.admin.BrokerLoad.Blocked;
import io.ottla.broker.admin.BrokerLoad.Decommission;
import io.ottla.broker.admin.BrokerLoad.RestartCost;
import io.ottla.broker.admin.monitor.MoveMonitor;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.metadata.BrokerRegistration;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Checks whether a broker can be restarted, and removes a broker from the cluster. */
@Tag(name = "Brokers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/brokers/{broker}", produces = MediaTypes.JSON)
public final class MaintenanceController {

  @Operation(operationId = "checkBrokerRestart", summary = "Check whether a broker can be restarted now",
      description = """
          A rolling restart calls this before each broker and waits while `is_safe` is false. In that case, a \
          partition would avoidably lose its leader or fall below `min.insync.replicas`.""")
  @ApiResponse(responseCode = "200", description = "Whether the restart is safe, and the affected partitions.")
  @GetMapping("/restart-check")
  RestartCheckResource restartCheck(BrokerAdmin brokers, Resources at, @PathVariable String broker) {
    int id = PathParameters.broker(broker);
    List<RestartCost> costs = brokers.restartCosts(id);
    int avoidable = (int) costs.stream().filter(RestartCost::avoidable).count();
    List<Cost> listed = costs.stream().limit(BrokerLoad.MAX_LISTED).map(one -> new Cost(one.topic(), one.partition(),
        one.inSync() == 0 ? Loss.LEADER : Loss.MIN_ISR, one.avoidable(), one.inSync(), one.minIsr())).toList();
    return new RestartCheckResource("KafkaBrokerRestartCheck", metadata(at, id, "/restart-check"), at.clusterId(), id,
        avoidable == 0, avoidable, costs.size() - avoidable, listed, brokers.degradation().orElse(null));
  }

  @ApiDoc(example = """
      {'kind':'KafkaBrokerRestartCheck','metadata':{'self':'/brokers/102/restart-check',
      'resource_name':'/broker=102/restart-check'},'cluster_id':'c1','broker_id':102,'is_safe':false,
      'avoidable_count':1,'unavoidable_count':0,'partitions':[{'topic_name':'orders','partition_id':0,
      'loss':'MIN_ISR','is_avoidable':true,'replicas_in_sync':1,'min_isr':2}],'degraded':null}""")
  record RestartCheckResource(String kind, Metadata metadata, String clusterId, int brokerId,
      @Schema(description = "Whether the broker can be restarted now without an avoidable loss.") boolean isSafe,
      @Schema(description = "Partitions that should wait until more replicas are in sync.") int avoidableCount,
      @Schema(description = "Partitions that have too few replicas to lose one at any time.") int unavoidableCount,
      @Schema(description = "The first affected partitions, with avoidable losses first.") List<Cost> partitions,
      @Schema(description = "Names a degraded broker and the cause, or is null.") @Nullable String degraded) {}

  record Cost(String topicName, int partitionId, Loss loss, boolean isAvoidable,
      @Schema(description = "The in-sync replicas that would remain.") int replicasInSync,
      @Schema(description = "The in-sync replicas that the partition needs.") int minIsr) {}

  @Schema(enumAsRef = true)
  enum Loss {
    /** Writes with acks=all fail. */
    MIN_ISR,
    /** All reads and writes fail. */
    LEADER
  }

  @Operation(operationId = "decommissionBroker", summary = "Reassign all replicas of a broker and remove the broker",
      description = """
          The broker is unregistered when it holds no replicas and its process has stopped. Returns 400 if a topic has \
          more replicas than there are other brokers in service.""")
  @ApiResponse(responseCode = "202",
      description = "The broker gets no new partitions, and its replicas are reassigned to other brokers.")
  @PostMapping("/decommission")
  @ResponseStatus(HttpStatus.ACCEPTED)
  DecommissionResource decommission(BrokerAdmin brokers, MoveMonitor moves, Resources at, @PathVariable String broker) {
    return resource(at, moves, brokers.decommission(PathParameters.broker(broker)));
  }

  @Operation(operationId = "describeDecommission", summary = "Get the progress of a broker's decommissioning",
      description = "Returns 404 if the broker is not being decommissioned or has been removed.")
  @ApiResponse(responseCode = "200", description = "The remaining and the blocked replicas.")
  @GetMapping("/decommission")
  DecommissionResource progress(BrokerAdmin brokers, MoveMonitor moves, Resources at, @PathVariable String broker) {
    return resource(at, moves, brokers.describeDecommission(PathParameters.broker(broker)));
  }

  @Operation(operationId = "cancelDecommission", summary = "Cancel the decommissioning of a broker")
  @ApiResponse(responseCode = "204", description = "The broker stays. Reassignments in progress continue.")
  @DeleteMapping("/decommission")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void cancel(BrokerAdmin brokers, @PathVariable String broker) {
    brokers.cancelDecommission(PathParameters.broker(broker));
  }

  @Operation(operationId = "unregisterBroker", summary = "Unregister a broker that has stopped and holds no replicas",
      description = "Returns 409 while the broker's process runs. Decommission the broker, then stop it.")
  @ApiResponse(responseCode = "204", description = "The broker is no longer part of the cluster.")
  @DeleteMapping
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void unregister(BrokerAdmin brokers, @PathVariable String broker) {
    brokers.unregister(PathParameters.broker(broker));
  }

  @ApiDoc(example = """
      {'kind':'KafkaBrokerDecommission','metadata':{'self':'/brokers/103/decommission',
      'resource_name':'/broker=103/decommission'},'cluster_id':'c1','broker_id':103,'state':'DRAINING',
      'replicas_left':12,'replicas_moving':12,'blocked':[],'message':'12 replicas remain to be reassigned.',
      'bytes_total':1073741824,'bytes_remaining':268435456,'bytes_per_second':104857600,'stalled_reason':null}""")
  record DecommissionResource(String kind, Metadata metadata, String clusterId, int brokerId, DecommissionState state,
      @Schema(description = "The partitions that the broker still holds.") int replicasLeft,
      @Schema(description = "The number of these that are being reassigned now.") int replicasMoving,
      @Schema(description = "Partitions that make no progress, with the reason.") List<Blocked> blocked,
      @Schema(description = "The operator's next step.") String message,
      @Schema(
          description = "The bytes to copy for the remaining replicas. Null if unknown.") @Nullable Long bytesTotal,
      @Schema(description = "The part of `bytes_total` that is not copied yet.") @Nullable Long bytesRemaining,
      @Schema(description = "The recent rate of the copies.") @Nullable Long bytesPerSecond,
      @Schema(description = "Why a copy makes no progress, or null.") @Nullable String stalledReason) {}

  @Schema(enumAsRef = true)
  enum DecommissionState {
    DRAINING,
    DRAINED;

    static DecommissionState of(int replicasLeft) {
      return replicasLeft == 0 ? DRAINED : DRAINING;
    }
  }

  private static DecommissionResource resource(Resources at, MoveMonitor moves, Decommission progress) {
    MoveMonitor.Progress bytes = moves.of(progress);
    int id = progress.broker().brokerId();
    return new DecommissionResource("KafkaBrokerDecommission", metadata(at, id, "/decommission"), at.clusterId(), id,
        DecommissionState.of(progress.replicasLeft()), progress.replicasLeft(), progress.replicasMoving(),
        progress.blocked(), message(progress.broker(), progress.replicasLeft(), progress.blocked().size()),
        bytes.bytesTotal(), bytes.bytesRemaining(), bytes.bytesPerSecond(), bytes.stalledReason());
  }

  private static String message(BrokerRegistration broker, int left, int blocked) {
    if (left == 0) {
      return broker.fenced()
          ? "Broker " + broker.brokerId() + " has no replicas and is about to be unregistered."
          : "Broker " + broker.brokerId() + " has no replicas left; stop its process, and it will be unregistered.";
    }
    return blocked == 0
        ? left + " replicas remain to be reassigned."
        : left + " replicas remain to be reassigned; " + blocked + " of them are blocked (see 'blocked').";
  }

  static Metadata metadata(Resources at, int brokerId, String suffix) {
    return at.metadata("/brokers/" + brokerId + suffix, "/broker=" + brokerId + suffix);
  }
}
