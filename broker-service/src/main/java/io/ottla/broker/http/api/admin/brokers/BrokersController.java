package io.ottla.broker.http.api.admin.brokers;

import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.BrokerLoad;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.admin.brokers.MaintenanceController.DecommissionState;
import io.ottla.broker.http.api.admin.partitions.ReplicaResource;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Describes brokers, their replicas and their status. */
@Tag(name = "Brokers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/brokers", produces = MediaTypes.JSON)
public final class BrokersController {
  private static final String HOST = "The address for clients; null if the broker advertises none.";
  private static final String PORT = "Null if `host` is null.";
  private static final String RACK = "Null if no rack is set.";

  @Operation(operationId = "listBrokerResources", summary = "List the brokers that are not fenced")
  @ApiResponse(responseCode = "200", description = "Sorted by id.")
  @GetMapping
  Collection<BrokerResource> list(BrokerAdmin brokers, Resources at) {
    return at.list("KafkaBrokerList", "/brokers", brokers.list().stream().filter(one -> !one.fenced()).toList(),
        one -> resource(at, one));
  }

  @Operation(operationId = "describeBroker", summary = "Describe a broker, even if it is fenced")
  @ApiResponse(responseCode = "200", description = "The broker and its client address.")
  @GetMapping("/{broker}")
  BrokerResource describe(BrokerAdmin brokers, Resources at, @PathVariable String broker) {
    return resource(at, brokers.describe(PathParameters.broker(broker)));
  }

  @ApiDoc(example = """
      {'kind':'KafkaBroker','metadata':{'self':'/brokers/101','resource_name':'/broker=101'},'cluster_id':'c1',
      'broker_id':101,'host':'localhost','port':8081,'rack':null,'configs':{'related':'/brokers/101/configs'},
      'partition_replicas':{'related':'/brokers/101/partition-replicas'}}""")
  record BrokerResource(String kind, Metadata metadata, String clusterId, int brokerId,
      @Schema(description = HOST) @Nullable String host, @Schema(description = PORT) @Nullable Integer port,
      @Schema(description = RACK) @Nullable String rack, Link configs, Link partitionReplicas) {}

  private static BrokerResource resource(Resources at, BrokerRegistration broker) {
    String path = "/brokers/" + broker.brokerId();
    Optional<Endpoint> client = broker.endpoint(Endpoint.CLIENT);
    return new BrokerResource("KafkaBroker", at.metadata(path, "/broker=" + broker.brokerId()), at.clusterId(),
        broker.brokerId(), client.map(Endpoint::host).orElse(null), client.map(Endpoint::port).orElse(null),
        broker.rack(), at.link(path + "/configs"), at.link(path + "/partition-replicas"));
  }

  @Operation(operationId = "listBrokerReplicas", summary = "List the replicas on a broker")
  @ApiResponse(responseCode = "200", description = "Sorted by topic and partition.")
  @GetMapping("/{broker}/partition-replicas")
  Collection<ReplicaResource> replicas(BrokerAdmin brokers, TopicAdmin topics, Resources at,
      @PathVariable String broker) {
    int id = brokers.describe(PathParameters.broker(broker)).brokerId();
    List<ReplicaResource> replicas = new ArrayList<>();
    for (TopicImage topic : topics.list()) {
      for (int number = 0; topic.shares().of(id).replicas() > 0 && number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        if (state.isReplica(id)) {
          replicas.add(ReplicaResource.of(at, topic.name(), number, state, id));
        }
      }
    }
    return Collection.of("KafkaReplicaList", at.url("/brokers/" + id + "/partition-replicas"), replicas);
  }

  @Operation(operationId = "listBrokerStates", summary = "List the status of all registered brokers")
  @ApiResponse(responseCode = "200", description = "Sorted by id, with fenced brokers.")
  @GetMapping("/-/status")
  Collection<BrokerStatusResource> statuses(BrokerAdmin brokers, Resources at) {
    return at.list("KafkaBrokerStatusList", "/brokers/-/status", brokers.statuses(), one -> resource(at, one));
  }

  @Operation(operationId = "describeBrokerState", summary = "Get the status of a broker")
  @ApiResponse(responseCode = "200", description = "The broker's state and load.")
  @GetMapping("/{broker}/status")
  BrokerStatusResource status(BrokerAdmin brokers, Resources at, @PathVariable String broker) {
    return resource(at, brokers.status(PathParameters.broker(broker)));
  }

  @Schema(enumAsRef = true)
  enum BrokerState {
    ACTIVE,
    SHUTTING_DOWN,
    FENCED
  }

  @ApiDoc(example = """
      {'kind':'KafkaBrokerStatus','metadata':{'self':'/brokers/101/status','resource_name':'/broker=101/status'},
      'cluster_id':'c1','broker_id':101,'host':'localhost','port':8081,'rack':null,'state':'ACTIVE',
      'decommission':null,'replicas':18,'leaders':6,'in_sync':18,'degraded_reason':null,'full_log_dirs':[]}""")
  record BrokerStatusResource(String kind, Metadata metadata, String clusterId, int brokerId,
      @Schema(description = HOST) @Nullable String host, @Schema(description = PORT) @Nullable Integer port,
      @Schema(description = RACK) @Nullable String rack,
      @Schema(description = "A FENCED broker is out of service.") BrokerState state,
      @Schema(description = "Null unless the broker is being decommissioned.") @Nullable DecommissionState decommission,
      @Schema(description = "The partitions that the broker holds or is about to hold.") int replicas,
      @Schema(description = "The partitions that the broker leads.") int leaders, int inSync,
      @Schema(description = "Why an ACTIVE broker is much slower than the others.") @Nullable String degradedReason,
      @Schema(description = "The log directories that the broker last reported as full.") List<String> fullLogDirs) {}

  private static BrokerStatusResource resource(Resources at, BrokerLoad status) {
    BrokerResource broker = resource(at, status.broker());
    int id = broker.brokerId();
    BrokerState state = status.broker().fenced() ? BrokerState.FENCED
        : status.broker().inControlledShutdown() ? BrokerState.SHUTTING_DOWN : BrokerState.ACTIVE;
    return new BrokerStatusResource("KafkaBrokerStatus", MaintenanceController.metadata(at, id, "/status"),
        at.clusterId(), id, broker.host(), broker.port(), broker.rack(), state,
        status.decommissioning() ? DecommissionState.of(status.replicas()) : null, status.replicas(), status.leaders(),
        status.inSync(), status.degraded(), status.fullLogDirs());
  }
}
