package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.TopicRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.CreateTopicRequest;
import io.ottla.common.wire.CreateTopicResponse;
import io.ottla.common.wire.DeleteTopicRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.net.URI;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Topics and their settings as resources: list, create, describe, delete. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics", produces = MediaTypes.JSON)
public final class TopicsController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public TopicsController(PerRequest<BrokerView> view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All topics in name order. */
  @Operation(operationId = "listTopicResources", tags = "Topics", summary = "All topics")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<TopicResource> topics(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    ResourceMaker make = new ResourceMaker(at);
    List<TopicResource> topics = new MappedList<>(image.topics(), topic -> make.topic(topic, image.isInternal(topic)));
    return Collection.of("KafkaTopicList", at.url("/topics"), topics);
  }

  /** Creates a topic, or checks whether it could be created. */
  @Operation(operationId = "createTopic", tags = "Records", summary = "Create a topic", description = """
          Replicas are spread over brokers and racks. Counts that are absent take the cluster's defaults. With \
          `validate_only` everything is checked, nothing is created, and the answer is 200.""")
  @ApiResponse(responseCode = "200", description = "With `validate_only`: it could be created.",
      useReturnTypeSchema = true, headers = @Header(name = "Warning", ref = "#/components/headers/Warning"))
  @ApiResponse(responseCode = "201", description = "Created.", useReturnTypeSchema = true, headers = {
      @Header(name = "Location", ref = "#/components/headers/Location"),
      @Header(name = "Warning", ref = "#/components/headers/Warning")})
  @PostMapping
  public ResponseEntity<TopicResource> create(@PathVariable String cluster,
      @Valid @RequestBody TopicRequests.Create body,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    CreateTopicRequest wanted = body.toCommand();
    CreateTopicResponse made = admin.of(request).administer(wanted);
    TopicResource topic = new ResourceMaker(at).topic(made.name(), made.replicationFactor(), made.partitions());
    ResponseEntity.BodyBuilder answer = wanted.validateOnly()
        ? ResponseEntity.ok()
        : ResponseEntity.created(URI.create(topic.metadata().self()));
    return answer.headers(ConfigMaker.warnings(wanted.configs().keySet())).body(topic);
  }

  /** A topic. */
  @Operation(operationId = "describeTopicResource", tags = "Topics", summary = "A topic")
  @ApiResponse(responseCode = "200", description = "The topic.", useReturnTypeSchema = true)
  @GetMapping("/{topic}")
  public TopicResource topic(@PathVariable String cluster, @PathVariable String topic, HttpServletRequest request) {
    MetadataImage image = view.of(request).image();
    TopicImage found = require(image, topic);
    return new ResourceMaker(Resources.of(request, cluster)).topic(found, image.isInternal(found));
  }

  /** Deletes a topic with all its records. */
  @Operation(operationId = "deleteTopic", tags = "Topics", summary = "Delete a topic with all its records")
  @ApiResponse(responseCode = "204", description = "Deleted.")
  @DeleteMapping("/{topic}")
  public ResponseEntity<Void> delete(@PathVariable String cluster, @PathVariable String topic,
      HttpServletRequest request) {
    admin.of(request).administer(new DeleteTopicRequest(topic));
    return ResponseEntity.noContent().build();
  }

  /** All settings in force for a topic. */
  @Operation(operationId = "listTopicConfigs", tags = "Settings", summary = "All settings in force for a topic")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping("/{topic}/configs")
  public Collection<TopicConfigResource> configs(@PathVariable String cluster, @PathVariable String topic,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    ConfigMaker make = new ConfigMaker(at, image);
    TopicImage found = require(image, topic);
    List<TopicConfigResource> configs = image.topicConfigs(found).stream()
        .map(value -> make.topic(found, value)).toList();
    return Collection.of("KafkaTopicConfigList", at.url(ResourceMaker.topicPath(topic) + "/configs"), configs);
  }

  /** One setting in force for a topic. */
  @Operation(operationId = "describeTopicConfig", tags = "Settings", summary = "One setting in force for a topic")
  @ApiResponse(responseCode = "200", description = "The setting, and where it comes from.", useReturnTypeSchema = true)
  @GetMapping("/{topic}/configs/{name}")
  public TopicConfigResource config(@PathVariable String cluster, @PathVariable String topic, @PathVariable String name,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    TopicImage found = require(image, topic);
    ConfigValue value = TopicConfigs.key(name).map(key -> image.topicConfig(found, key.name()))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Config " + name + " cannot be found."));
    return new ConfigMaker(at, image).topic(found, value);
  }

  private static TopicImage require(MetadataImage image, String topic) {
    return image.topic(topic).orElseThrow(PathParameters::unhosted);
  }
}
