package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.TopicRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.AlterTopicConfigsRequest;
import io.ottla.common.wire.CreatePartitionsRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Changes of topics that exist: more partitions, other settings. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics/{topic}", produces = MediaTypes.JSON)
public final class TopicChangesController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public TopicChangesController(PerRequest<BrokerView> view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** Adds partitions. */
  @Operation(operationId = "growTopic", tags = "Topics", summary = "Give a topic more partitions",
      description = "It can only grow. Records of a key may go to another partition than before.")
  @ApiResponse(responseCode = "200", description = "The topic as it is now.", useReturnTypeSchema = true)
  @PatchMapping
  public TopicResource grow(@PathVariable String cluster, @PathVariable String topic,
      @Valid @RequestBody TopicRequests.Grow body, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    int partitions = body.partitionsCount();
    TopicImage found = require(topic, request);
    admin.of(request).administer(new CreatePartitionsRequest(topic, partitions, false));
    return new ResourceMaker(at).topic(topic, found.partitions().getFirst().target().size(), partitions);
  }

  /** Stores a setting. */
  @Operation(operationId = "setTopicConfig", tags = "Settings", summary = "Change a setting of a topic")
  @ApiResponse(responseCode = "204", description = "Changed.",
      headers = @Header(name = "Warning", ref = "#/components/headers/Warning"))
  @PutMapping("/configs/{name}")
  public ResponseEntity<Void> set(@PathVariable String cluster, @PathVariable String topic, @PathVariable String name,
      @Valid @RequestBody TopicRequests.SetConfig body, HttpServletRequest request) {
    return change(topic, name, body.value(), request);
  }

  /** Takes a setting back to its default. */
  @Operation(operationId = "resetTopicConfig", tags = "Settings", summary = "Take a setting back to its default")
  @ApiResponse(responseCode = "204", description = "Reset.")
  @DeleteMapping("/configs/{name}")
  public ResponseEntity<Void> reset(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String name, HttpServletRequest request) {
    return change(topic, name, null, request);
  }

  private ResponseEntity<Void> change(String topic, String name, @Nullable String value, HttpServletRequest request) {
    require(topic, request);
    requireKnown(name);
    return change(
        new AlterTopicConfigsRequest(topic, List.of(new AlterTopicConfigsRequest.Change(name, value)), false), request);
  }

  /** Stores and resets several settings, all or none. */
  @Operation(operationId = "alterTopicConfigs", tags = "Settings", summary = "Change several settings of a topic",
      description = "Settings that are not named stay. Either all are changed or none.")
  @ApiResponse(responseCode = "204", description = "All of them are changed, or with `validate_only` could be.",
      headers = @Header(name = "Warning", ref = "#/components/headers/Warning"))
  @PostMapping("/configs:alter")
  public ResponseEntity<Void> alter(@PathVariable String cluster, @PathVariable String topic,
      @Valid @RequestBody TopicRequests.AlterConfigs body, HttpServletRequest request) {
    List<AlterTopicConfigsRequest.Change> changes = body.toChanges();
    changes.forEach(change -> requireKnown(change.name()));
    require(topic, request);
    return change(new AlterTopicConfigsRequest(topic, changes, Boolean.TRUE.equals(body.validateOnly())), request);
  }

  private ResponseEntity<Void> change(AlterTopicConfigsRequest changes, HttpServletRequest request) {
    admin.of(request).administer(changes);
    List<String> set = changes.changes().stream().filter(change -> change.value() != null)
        .map(AlterTopicConfigsRequest.Change::name).toList();
    return ResponseEntity.noContent().headers(ConfigMaker.warnings(set)).build();
  }

  private static void requireKnown(String config) {
    if (TopicConfigs.key(config).isEmpty()) {
      throw ErrorCode.NOT_FOUND.exception("Config " + config + " cannot be found.");
    }
  }

  private TopicImage require(String topic, HttpServletRequest request) {
    return view.of(request).image().topic(topic).orElseThrow(PathParameters::unhosted);
  }
}
