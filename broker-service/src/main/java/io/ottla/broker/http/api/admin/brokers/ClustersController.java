package io.ottla.broker.http.api.admin.brokers;

import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The REST controller that describes the cluster, and reports and upgrades its metadata version. */
@Tag(name = "Brokers")
@RestController
@RequestMapping(path = "/v3/clusters", produces = MediaTypes.JSON)
public final class ClustersController {

  @Operation(operationId = "listClusters", summary = "List clusters")
  @ApiResponse(responseCode = "200", description = "One element: this cluster.")
  @GetMapping
  Collection<ClusterResource> list(BrokerAdmin brokers, Resources at) {
    return Collection.of("KafkaClusterList", at.root(), List.of(describe(brokers, at)));
  }

  @Operation(operationId = "describeCluster", summary = "Describe the cluster")
  @ApiResponse(responseCode = "200", description = "The cluster.")
  @GetMapping("/{cluster}")
  ClusterResource describe(BrokerAdmin brokers, Resources at) {
    Link controller = brokers.list().stream().filter(BrokerRegistration::active).findFirst()
        .map(broker -> at.link("/brokers/" + broker.brokerId())).orElse(null);
    return new ClusterResource("KafkaCluster", at.metadata("", ""), at.clusterId(), controller, at.link("/acls"),
        at.link("/brokers"), at.link("/broker-configs"), at.link("/consumer-groups"), at.link("/topics"),
        at.link("/topics/-/partitions/-/reassignment"));
  }

  @ApiDoc(example = """
      {'kind':'KafkaCluster','metadata':{'self':'http://localhost:8081/v3/clusters/c1',
      'resource_name':'crn:///kafka=c1'},'cluster_id':'c1','controller':{'related':'/brokers/101'},
      'acls':{'related':'/acls'},'brokers':{'related':'/brokers'},'broker_configs':{'related':'/broker-configs'},
      'consumer_groups':{'related':'/consumer-groups'},'topics':{'related':'/topics'},
      'partition_reassignments':{'related':'/topics/-/partitions/-/reassignment'}}""")
  record ClusterResource(String kind, Metadata metadata, String clusterId,
      @Schema(description = "An active broker, or null. Any broker accepts admin requests.") @Nullable Link controller,
      Link acls, Link brokers, Link brokerConfigs, Link consumerGroups, Link topics, Link partitionReassignments) {}

  @Operation(operationId = "listFeatures", summary = "Get the metadata level and the levels that each node supports")
  @ApiResponse(responseCode = "200", description = "One element.")
  @GetMapping("/{cluster}/features")
  Collection<FeatureResource> features(BrokerAdmin brokers, Resources at) {
    return at.list("KafkaFeatureList", "/features", List.of(brokers.features()), one -> resource(at, one));
  }

  @Operation(operationId = "upgradeFeatures", summary = "Raise the metadata level",
      description = "Afterwards, older versions cannot join the cluster. Returns 409 while a node lacks the level.")
  @ApiResponse(responseCode = "200", description = "The level was raised, or with `validate_only` could be.")
  @ApiDoc(example = "{'validate_only':true}")
  @PostMapping("/{cluster}/features:upgrade")
  FeatureResource upgrade(BrokerAdmin brokers, Resources at, @RequestBody UpgradeFeaturesRequest body) {
    return resource(at, brokers.upgradeFeatures(body.level(), Boolean.TRUE.equals(body.validateOnly())));
  }

  record UpgradeFeaturesRequest(
      @Schema(description = "The default is the highest level that this broker supports.") @Nullable Integer level,
      @Schema(description = "Only checks the request.", defaultValue = "false") @Nullable Boolean validateOnly) {}

  @ApiDoc(example = """
      {'kind':'KafkaFeature','metadata':{'self':'/features','resource_name':'/feature=metadata.level'},
      'cluster_id':'c1','name':'metadata.level','level':6,'newest_level':6,'nodes':[{'node_id':101,'role':'broker',
      'min_level':1,'max_level':6}]}""")
  record FeatureResource(String kind, Metadata metadata, String clusterId, String name, int level,
      @Schema(description = "The highest level of all nodes in common; 0 if a controller is down.") int newestLevel,
      List<FeatureNode> nodes) {}

  record FeatureNode(int nodeId, @Schema(allowableValues = {"controller", "broker"}) String role,
      @Schema(description = "Null if the node does not respond.") @Nullable Integer minLevel,
      @Schema(description = "Null if the node does not respond.") @Nullable Integer maxLevel){}

  private static FeatureResource resource(Resources at, UpdateFeaturesResponse found) {
    List<FeatureNode> nodes = found.nodes().stream().map(node -> {
      FeatureRange levels = node.levels();
      return levels == null
          ? new FeatureNode(node.id(), node.role(), null, null)
          : new FeatureNode(node.id(), node.role(), levels.min(), levels.max());
    }).toList();
    return new FeatureResource("KafkaFeature", at.metadata("/features", "/feature=" + MetadataLevel.FEATURE),
        at.clusterId(), MetadataLevel.FEATURE, found.level(), found.newest(), nodes);
  }
}
