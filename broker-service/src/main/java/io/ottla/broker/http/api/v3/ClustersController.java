package io.ottla.broker.http.api.v3;

import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The cluster and its brokers as resources. */
@RestController
@RequestMapping(path = "/v3/clusters", produces = MediaTypes.JSON)
public final class ClustersController {
  private final PerRequest<BrokerView> view;

  /** Shows the image of {@code view}. */
  public ClustersController(PerRequest<BrokerView> view) {
    this.view = view;
  }

  /** All clusters known here: this one. */
  @Operation(operationId = "listClusters", tags = "Brokers", summary = "The clusters known here, which is this one")
  @ApiResponse(responseCode = "200", description = "One element.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<ClusterResource> clusters(HttpServletRequest request) {
    ResourceMaker make = new ResourceMaker(Resources.of(request, view.of(request).clusterId()));
    return Collection.of("KafkaClusterList", BaseUrl.v3(request) + "/clusters",
        List.of(make.cluster(view.of(request).image())));
  }

  /** This cluster. */
  @Operation(operationId = "describeCluster", tags = "Brokers", summary = "The cluster")
  @ApiResponse(responseCode = "200", description = "The cluster.", useReturnTypeSchema = true)
  @GetMapping("/{cluster}")
  public ClusterResource cluster(@PathVariable String cluster, HttpServletRequest request) {
    return maker(cluster, request).cluster(view.of(request).image());
  }

  /** The brokers in service. */
  @Operation(operationId = "listBrokerResources", tags = "Brokers", summary = "The brokers in service")
  @ApiResponse(responseCode = "200", description = "By id.", useReturnTypeSchema = true)
  @GetMapping("/{cluster}/brokers")
  public Collection<BrokerResource> brokers(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    List<BrokerResource> brokers = view.of(request).image().brokers().values().stream()
        .filter(broker -> !broker.fenced())
        .map(new ResourceMaker(at)::broker).toList();
    return Collection.of("KafkaBrokerList", at.url("/brokers"), brokers);
  }

  /** A broker, in service or not. */
  @Operation(operationId = "describeBroker", tags = "Brokers", summary = "A broker, in service or not")
  @ApiResponse(responseCode = "200", description = "The broker with its address for clients.",
      useReturnTypeSchema = true)
  @GetMapping("/{cluster}/brokers/{broker}")
  public BrokerResource broker(@PathVariable String cluster, @PathVariable String broker, HttpServletRequest request) {
    ResourceMaker make = maker(cluster, request);
    return make.broker(require(view.of(request).image(), broker));
  }

  /** The replicas on a broker, by topic and partition. */
  @Operation(operationId = "listBrokerReplicas", tags = "Brokers", summary = "The replicas on a broker")
  @ApiResponse(responseCode = "200", description = "By topic and partition.", useReturnTypeSchema = true)
  @GetMapping("/{cluster}/brokers/{broker}/partition-replicas")
  public Collection<ReplicaResource> replicas(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    int id = require(image, broker).brokerId();
    ResourceMaker make = new ResourceMaker(at);
    List<ReplicaResource> replicas = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (int number = 0; topic.shares().of(id).replicas() > 0 && number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        if (state.isReplica(id)) {
          replicas.add(make.replica(topic.name(), number, state, id));
        }
      }
    }
    return Collection.of("KafkaReplicaList", at.url("/brokers/" + id + "/partition-replicas"), replicas);
  }

  private static BrokerRegistration require(MetadataImage image, String broker) {
    return image.broker(PathParameters.broker(broker))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + broker + " cannot be found."));
  }

  private ResourceMaker maker(String cluster, HttpServletRequest request) {
    return new ResourceMaker(Resources.of(request, cluster));
  }
}
