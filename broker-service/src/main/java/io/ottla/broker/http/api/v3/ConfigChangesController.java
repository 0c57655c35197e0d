package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.TopicRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.AlterClusterConfigsRequest;
import io.ottla.common.wire.AlterTopicConfigsRequest.Change;
import io.swagger.v3.oas.annotations.Hidden;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Changes of the cluster's settings. Those of single brokers change with a restart, which these paths say. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class ConfigChangesController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<AdminGateway> admin;

  /** Knows the settings from {@code view}; changes go to {@code admin}. */
  public ConfigChangesController(PerRequest<BrokerView> view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** Stores a setting of the cluster. */
  @Operation(operationId = "setClusterConfig", tags = "Settings", summary = "Change a setting of all brokers",
      description = "Those with `is_read_only` cannot change while the cluster runs.")
  @ApiResponse(responseCode = "204", description = "Changed.")
  @PutMapping("/broker-configs/{name}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void set(@PathVariable String cluster, @Parameter(example = "log.retention.ms") @PathVariable String name,
      @Valid @RequestBody TopicRequests.SetConfig body, HttpServletRequest request) {
    change(cluster, List.of(new Change(name, body.value())), false, request);
  }

  /** Takes a setting of the cluster back to its default. */
  @Operation(operationId = "resetClusterConfig", tags = "Settings",
      summary = "Take a setting of all brokers back to its default",
      description = "To what the controllers were started with, or else the built-in one.")
  @ApiResponse(responseCode = "204", description = "Reset.")
  @DeleteMapping("/broker-configs/{name}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void reset(@PathVariable String cluster, @Parameter(example = "log.retention.ms") @PathVariable String name,
      HttpServletRequest request) {
    change(cluster, List.of(new Change(name, null)), false, request);
  }

  /** Stores and resets several settings of the cluster, all or none. */
  @Operation(operationId = "alterClusterConfigs", tags = "Settings", summary = "Change several settings of all brokers",
      description = "Settings that are not named stay. Either all are changed or none.")
  @ApiResponse(responseCode = "204", description = "All of them are changed, or with `validate_only` could be.")
  @PostMapping("/broker-configs:alter")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void alter(@PathVariable String cluster, @Valid @RequestBody TopicRequests.AlterConfigs body,
      HttpServletRequest request) {
    change(cluster, body.toChanges(), Boolean.TRUE.equals(body.validateOnly()), request);
  }

  private void change(String cluster, List<Change> changes, boolean validateOnly, HttpServletRequest request) {
    requireKnown(changes.stream().filter(change -> !ClusterConfigs.isDynamic(change.name())).toList(),
        new ConfigMaker(Resources.of(request, cluster), view.of(request).image()).ofCluster().stream()
            .map(ClusterConfigResource::name).collect(Collectors.toSet()));
    admin.of(request).administer(new AlterClusterConfigsRequest(changes, validateOnly));
  }

  /** Refuses to change a setting of one broker. */
  @Hidden
  @RequestMapping(path = "/brokers/{broker}/configs/{name}", method = {RequestMethod.PUT, RequestMethod.DELETE})
  public void changeOfBroker(@PathVariable String cluster, @PathVariable String broker, @PathVariable String name,
      HttpServletRequest request) {
    requireKnown(List.of(new Change(name, null)),
        new ConfigMaker(Resources.of(request, cluster), view.of(request).image()).of(require(broker, request)).stream()
            .map(BrokerConfigResource::name).collect(Collectors.toSet()));
    throw withRestart();
  }

  /** Refuses to change settings of one broker. */
  @Hidden
  @PostMapping("/brokers/{broker}/configs:alter")
  public void alterOfBroker(@PathVariable String cluster, @PathVariable String broker, HttpServletRequest request) {
    require(broker, request);
    throw withRestart();
  }

  private BrokerRegistration require(String broker, HttpServletRequest request) {
    return view.of(request).image().broker(PathParameters.broker(broker))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + broker + " cannot be found."));
  }

  private static OttlaException withRestart() {
    return new OttlaException(ErrorCode.INVALID_CONFIG,
        "Settings of one broker cannot be changed while it runs: start it "
            + "with other values, or change a setting of all brokers (broker-configs).");
  }

  private static void requireKnown(List<Change> changes, Set<String> known) {
    changes.stream().filter(change -> !known.contains(change.name())).findFirst().ifPresent(change -> {
      throw ErrorCode.NOT_FOUND.exception("Config " + change.name() + " cannot be found.");
    });
  }
}
