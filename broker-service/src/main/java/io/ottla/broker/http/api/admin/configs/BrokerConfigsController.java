package io.ottla.broker.http.api.admin.configs;

import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.ConfigEntry;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.admin.configs.ConfigSynonym.ConfigSource;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.swagger.v3.oas.annotations.Hidden;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RestController;

/** Describes and changes the cluster-wide settings, and describes the settings of individual brokers. */
@Tag(name = "Settings")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class BrokerConfigsController {

  @Operation(operationId = "listClusterConfigs", summary = "List the cluster-wide settings")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping("/broker-configs")
  Collection<ClusterConfigResource> list(ConfigAdmin configs, Resources at) {
    return at.list("KafkaClusterConfigList", "/broker-configs", configs.ofCluster(), entry -> resource(at, entry));
  }

  @Operation(operationId = "describeClusterConfig", summary = "Describe a cluster-wide setting")
  @ApiResponse(responseCode = "200", description = "The effective value and its source.")
  @GetMapping("/broker-configs/{name}")
  ClusterConfigResource describe(ConfigAdmin configs, Resources at,
      @Parameter(example = "log.segment.bytes") @PathVariable String name) {
    return resource(at, ConfigAdmin.find(configs.ofCluster(), name));
  }

  @Operation(operationId = "setClusterConfig", summary = "Change a cluster-wide setting",
      description = "Settings with `is_read_only` are permanent.")
  @ApiResponse(responseCode = "204", description = "The setting was changed.")
  @ApiDoc(example = "{'value':'1073741824'}")
  @PutMapping("/broker-configs/{name}")
  ResponseEntity<Void> set(ConfigAdmin configs, TopicChangeWarnings queues,
      @Parameter(example = "log.segment.bytes") @PathVariable String name,
      @Valid @RequestBody ConfigRequests.SetConfig body) {
    return change(configs, queues, List.of(new Change(name, body.value())), false);
  }

  @Operation(operationId = "resetClusterConfig", summary = "Reset a cluster-wide setting to its default",
      description = "The default is the value that the controllers were started with, or else the built-in value.")
  @ApiResponse(responseCode = "204", description = "The setting was reset.")
  @DeleteMapping("/broker-configs/{name}")
  ResponseEntity<Void> reset(ConfigAdmin configs, TopicChangeWarnings queues,
      @Parameter(example = "log.segment.bytes") @PathVariable String name) {
    return change(configs, queues, List.of(new Change(name, null)), false);
  }

  @Operation(operationId = "alterClusterConfigs", summary = "Change several cluster-wide settings",
      description = "Applies all changes or none. Other settings keep their values.")
  @ApiResponse(responseCode = "204", description = "The settings were changed, or with `validate_only` could be.")
  @ApiDoc(example = "{'data':[{'name':'num.partitions','value':3},{'name':'log.retention.ms','operation':'DELETE'}],"
      + "'validate_only':true}")
  @PostMapping("/broker-configs:alter")
  ResponseEntity<Void> alter(ConfigAdmin configs, TopicChangeWarnings queues,
      @Valid @RequestBody ConfigRequests.AlterConfigs body) {
    return change(configs, queues, body.toChanges(), Boolean.TRUE.equals(body.validateOnly()));
  }

  private static ResponseEntity<Void> change(ConfigAdmin configs, TopicChangeWarnings queues, List<Change> changes,
      boolean validateOnly) {
    configs.alterCluster(changes, validateOnly);
    return ResponseEntity.noContent().headers(Warnings.headers(queues.ofSettings(null, changes))).build();
  }

  @Operation(operationId = "listBrokerConfigs", summary = "List the effective settings of a broker")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping("/brokers/{broker}/configs")
  Collection<BrokerConfigResource> listOfBroker(ConfigAdmin configs, Resources at, @PathVariable String broker) {
    int id = PathParameters.broker(broker);
    return at.list("KafkaBrokerConfigList", "/brokers/" + id + "/configs", configs.ofBroker(id),
        entry -> resource(at, id, entry));
  }

  @Operation(operationId = "describeBrokerConfig", summary = "Describe a setting of a broker")
  @ApiResponse(responseCode = "200", description = "The effective value and its source.")
  @GetMapping("/brokers/{broker}/configs/{name}")
  BrokerConfigResource describeOfBroker(ConfigAdmin configs, Resources at, @PathVariable String broker,
      @Parameter(example = "node.id") @PathVariable String name) {
    int id = PathParameters.broker(broker);
    return resource(at, id, ConfigAdmin.find(configs.ofBroker(id), name));
  }

  @Operation(operationId = "listAllBrokerConfigs", summary = "List the settings of all brokers")
  @ApiResponse(responseCode = "200", description = "The effective settings of each broker.")
  @GetMapping("/brokers/-/configs")
  Collection<BrokerConfigResource> listOfBrokers(ConfigAdmin configs, Resources at) {
    List<BrokerConfigResource> all = new ArrayList<>();
    configs.ofBrokers().forEach((id, entries) -> entries.forEach(entry -> all.add(resource(at, id, entry))));
    return Collection.of("KafkaBrokerConfigList", at.url("/brokers/-/configs"), all);
  }

  /** Always fails, to explain that a single broker's settings can be changed only with a restart. */
  @Hidden
  @RequestMapping(path = "/brokers/{broker}/configs/{name}", method = {RequestMethod.PUT, RequestMethod.DELETE})
  void setOfBroker(ConfigAdmin configs, @PathVariable String broker, @PathVariable String name) {
    configs.alterBroker(PathParameters.broker(broker), List.of(name));
  }

  @Hidden
  @PostMapping("/brokers/{broker}/configs:alter")
  void alterOfBroker(ConfigAdmin configs, @PathVariable String broker) {
    configs.alterBroker(PathParameters.broker(broker), List.of());
  }

  @ApiDoc(example = """
      {'kind':'KafkaClusterConfig','metadata':{'self':'/broker-configs/num.partitions',
      'resource_name':'/config=num.partitions'},'cluster_id':'c1','config_type':'BROKER','name':'num.partitions',
      'value':'6','is_default':false,'is_read_only':true,'is_sensitive':false,
      'source':'DYNAMIC_DEFAULT_BROKER_CONFIG','synonyms':[{'name':'num.partitions','value':'6',
      'source':'DYNAMIC_DEFAULT_BROKER_CONFIG'}]}""")
  record ClusterConfigResource(String kind, Metadata metadata, String clusterId, String configType, String name,
      String value, boolean isDefault, boolean isReadOnly, boolean isSensitive, ConfigSource source,
      List<ConfigSynonym> synonyms) {}

  @ApiDoc(example = """
      {'kind':'KafkaBrokerConfig','metadata':{'self':'/brokers/101/configs/node.id',
      'resource_name':'/broker=101/config=node.id'},'cluster_id':'c1','broker_id':101,'name':'node.id',
      'value':'101','is_default':false,'is_read_only':true,'is_sensitive':false,'source':'STATIC_BROKER_CONFIG',
      'synonyms':[{'name':'node.id','value':'101','source':'STATIC_BROKER_CONFIG'}]}""")
  record BrokerConfigResource(String kind, Metadata metadata, String clusterId, int brokerId, String name,
      String value, boolean isDefault, boolean isReadOnly, boolean isSensitive, ConfigSource source,
      List<ConfigSynonym> synonyms) {}

  private static ClusterConfigResource resource(Resources at, ConfigEntry entry) {
    return new ClusterConfigResource("KafkaClusterConfig",
        at.metadata("/broker-configs/" + entry.name(), "/config=" + entry.name()), at.clusterId(), "BROKER",
        entry.name(), entry.value(), entry.isDefault(), entry.isReadOnly(), false, ConfigSource.of(entry.source()),
        ConfigSynonym.of(entry));
  }

  private static BrokerConfigResource resource(Resources at, int id, ConfigEntry entry) {
    return new BrokerConfigResource("KafkaBrokerConfig",
        at.metadata("/brokers/" + id + "/configs/" + entry.name(), "/broker=" + id + "/config=" + entry.name()),
        at.clusterId(), id, entry.name(), entry.value(), entry.isDefault(), entry.isReadOnly(), false,
        ConfigSource.of(entry.source()), ConfigSynonym.of(entry));
  }
}
