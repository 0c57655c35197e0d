package io.ottla.broker.http.api.admin.configs;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.ConfigEntry;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.admin.configs.ConfigSynonym.ConfigSource;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Describes and changes the settings of topics. */
@Tag(name = "Settings")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics", produces = MediaTypes.JSON)
public final class TopicConfigsController {
  private static final String WILDCARD = "-";

  @Operation(operationId = "listTopicConfigs", summary = "List the effective settings of a topic")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping("/{topic}/configs")
  Collection<TopicConfigResource> list(ConfigAdmin configs, Resources at, @PathVariable String topic) {
    return at.list("KafkaTopicConfigList", "/topics/" + topic + "/configs", configs.ofTopic(topic),
        entry -> resource(at, topic, entry));
  }

  @Operation(operationId = "describeTopicConfig", summary = "Describe a setting of a topic")
  @ApiResponse(responseCode = "200", description = "The effective value and its source.")
  @GetMapping("/{topic}/configs/{name}")
  TopicConfigResource describe(ConfigAdmin configs, Resources at, @PathVariable String topic,
      @PathVariable String name) {
    return resource(at, topic, ConfigAdmin.find(configs.ofTopic(topic), name));
  }

  @Operation(operationId = "setTopicConfig", summary = "Change a setting of a topic")
  @ApiResponse(responseCode = "204", description = "The setting was changed.")
  @ApiDoc(headers = ResponseHeader.WARNING, example = "{'value':'86400000'}")
  @PutMapping("/{topic}/configs/{name}")
  ResponseEntity<Void> set(ConfigAdmin configs, TopicChangeWarnings queues, @PathVariable String topic,
      @PathVariable String name,
      @Valid @RequestBody ConfigRequests.SetConfig body) {
    return changed(configs.alterTopic(topic, name, body.value()),
        queues.ofSettings(topic, List.of(new Change(name, body.value()))));
  }

  @Operation(operationId = "resetTopicConfig", summary = "Reset a setting of a topic to its default")
  @ApiResponse(responseCode = "204", description = "The setting was reset.")
  @DeleteMapping("/{topic}/configs/{name}")
  ResponseEntity<Void> reset(ConfigAdmin configs, TopicChangeWarnings queues, @PathVariable String topic,
      @PathVariable String name) {
    return changed(configs.alterTopic(topic, name, null), queues.ofSettings(topic, List.of(new Change(name, null))));
  }

  @Operation(operationId = "alterTopicConfigs", summary = "Change several settings of a topic",
      description = "Applies all changes or none. Other settings keep their values.")
  @ApiResponse(responseCode = "204", description = "The settings were changed, or with `validate_only` could be.")
  @ApiDoc(headers = ResponseHeader.WARNING, examples = {
      @ExampleObject(name = "set", summary = "Set one, reset another", value = """
          {'data':[{'name':'retention.ms','value':'86400000'},{'name':'cleanup.policy','operation':'DELETE'}]}"""),
      @ExampleObject(name = "checked", summary = "Validate only",
          value = "{'data':[{'name':'min.insync.replicas','value':1}],'validate_only':true}")})
  @PostMapping("/{topic}/configs:alter")
  ResponseEntity<Void> alter(ConfigAdmin configs, TopicChangeWarnings queues, @PathVariable String topic,
      @Valid @RequestBody ConfigRequests.AlterConfigs body) {
    return changed(configs.alterTopic(topic, body.toChanges(), Boolean.TRUE.equals(body.validateOnly())),
        queues.ofSettings(topic, body.toChanges()));
  }

  private static ResponseEntity<Void> changed(List<String> ofSettings, List<String> ofQueues) {
    List<String> warnings = Stream.concat(ofSettings.stream(), ofQueues.stream()).toList();
    return ResponseEntity.noContent().headers(Warnings.headers(warnings)).build();
  }

  /** Lists the settings of all topics. If a topic is named "-", like the path's wildcard, lists only that topic. */
  @Operation(operationId = "listAllTopicConfigs", summary = "List the settings of all topics")
  @ApiResponse(responseCode = "200",
      description = "The settings of each topic on which the caller has DESCRIBE_CONFIGS.")
  @GetMapping("/-/configs")
  Collection<TopicConfigResource> listAll(ConfigAdmin configs, TopicAdmin topics, Resources at) {
    boolean all = topics.list().stream().noneMatch(topic -> topic.name().equals(WILDCARD));
    return at.list("KafkaTopicConfigList", "/topics/-/configs", configs.ofTopics(name -> all || name.equals(WILDCARD)),
        one -> resource(at, one.getKey(), one.getValue()));
  }

  @ApiDoc(example = """
      {'kind':'KafkaTopicConfig','metadata':{'self':'/topics/orders/configs/retention.ms',
      'resource_name':'/topic=orders/config=retention.ms'},'cluster_id':'c1','topic_name':'orders',
      'name':'retention.ms','value':'604800000','is_default':true,'is_read_only':false,'is_sensitive':false,
      'source':'DEFAULT_CONFIG','synonyms':[{'name':'log.retention.ms','value':'604800000',
      'source':'DEFAULT_CONFIG'}]}""")
  record TopicConfigResource(String kind, Metadata metadata, String clusterId, String topicName, String name,
      String value, boolean isDefault, boolean isReadOnly, boolean isSensitive, ConfigSource source,
      List<ConfigSynonym> synonyms,
      @Schema(description = NO_EFFECT) @JsonInclude(NON_NULL) @Nullable String warning) {
    private static final String NO_EFFECT = "Why the topic's own value has no effect. Absent if the value applies.";
  }

  private static TopicConfigResource resource(Resources at, String topic, ConfigEntry entry) {
    return new TopicConfigResource("KafkaTopicConfig",
        at.metadata("/topics/" + topic + "/configs/" + entry.name(), "/topic=" + topic + "/config=" + entry.name()),
        at.clusterId(), topic, entry.name(), entry.value(), entry.isDefault(), entry.isReadOnly(), false,
        ConfigSource.of(entry.source()), ConfigSynonym.of(entry), entry.warning());
  }
}
