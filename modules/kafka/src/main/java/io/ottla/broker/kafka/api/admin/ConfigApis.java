package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.ConfigEntry;
import io.ottla.broker.admin.ResourceConfigs;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.ListOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Serves DescribeConfigs, AlterConfigs and IncrementalAlterConfigs for topics, groups, brokers and the cluster-wide
 * defaults. {@link ReportedConfigs} decides what is described, and every value that is described can be sent back.
 */
public final class ConfigApis implements KafkaApi.Family {
  // Estimated heap sizes of one described setting, including its serialized form.
  private static final int SETTING_BYTES = 160;
  private static final int DETAILED_SETTING_BYTES = 600;
  private static final int RESOURCE_BYTES = 300;
  private static final byte TOPIC = org.apache.kafka.common.config.ConfigResource.Type.TOPIC.id();
  private static final byte BROKER = org.apache.kafka.common.config.ConfigResource.Type.BROKER.id();
  private static final byte GROUP = org.apache.kafka.common.config.ConfigResource.Type.GROUP.id();

  private final AdminCalls calls;
  private final ReportedConfigs reported;

  public ConfigApis(AdminCalls calls, ReportedConfigs reported) {
    this.calls = calls;
    this.reported = reported;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(calls.api(ApiKeys.DESCRIBE_CONFIGS, 1, 4, DescribeConfigsRequest.class, this::describe),
        calls.bulkApi(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequest.class,
            _ -> AdminCalls.NO_TIMEOUT, this::replace),
        calls.bulkApi(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1, IncrementalAlterConfigsRequest.class,
            _ -> AdminCalls.NO_TIMEOUT, this::alter));
  }

  private DescribeConfigsResponse describe(KafkaCall call, AuthorizedAdmin cluster,
      DescribeConfigsRequest request) {
    DescribeConfigsRequestData data = request.data();
    ResourceConfigs configs = new ResourceConfigs(cluster);
    int settingBytes = data.includeSynonyms() || data.includeDocumentation() ? DETAILED_SETTING_BYTES : SETTING_BYTES;
    List<DescribeConfigsResult> results = new ArrayList<>();
    for (DescribeConfigsResource resource : data.resources()) {
      DescribeConfigsResult result = new DescribeConfigsResult().setResourceType(resource.resourceType())
          .setResourceName(resource.resourceName());
      try {
        result.setConfigs(describe(cluster, configs, resource, data)).setErrorMessage(null);
      } catch (OttlaException e) {
        result.setErrorCode(error(resource.resourceType(), e)).setErrorMessage(AdminCalls.message(e));
      }
      call.memory().add(RESOURCE_BYTES + (long) result.configs().size() * settingBytes);
      results.add(result);
    }
    return new DescribeConfigsResponse(new DescribeConfigsResponseData().setResults(results));
  }

  private List<DescribeConfigsResourceResult> describe(AuthorizedAdmin cluster, ResourceConfigs configs,
      DescribeConfigsResource wanted, DescribeConfigsRequestData request) {
    ConfigResource resource = resource(wanted.resourceType(), wanted.resourceName());
    Set<String> names = wanted.configurationKeys() == null ? Set.of() : new HashSet<>(wanted.configurationKeys());
    List<ConfigEntry> stored = configs.describe(resource);
    return Stream.concat(reported.of(cluster.image(), resource, stored).stream(),
        ReportedConfigs.onRequest(cluster.image(), resource, names).stream())
        .filter(entry -> names.isEmpty() || names.contains(entry.name()))
        .map(entry -> new DescribeConfigsResourceResult().setName(entry.name()).setValue(entry.value())
            .setReadOnly(entry.readOnly()).setIsSensitive(entry.sensitive())
            .setConfigSource(KafkaConfigs.source(entry.source())).setConfigType(entry.type().id())
            .setSynonyms(request.includeSynonyms() ? synonyms(entry) : List.of())
            .setDocumentation(request.includeDocumentation() ? entry.documentation() : null))
        .toList();
  }

  private static List<DescribeConfigsSynonym> synonyms(ReportedConfigs.Reported entry) {
    return entry.synonyms().stream().map(synonym -> new DescribeConfigsSynonym().setName(synonym.name())
        .setValue(synonym.value()).setSource(KafkaConfigs.source(synonym.source()))).toList();
  }

  private AlterConfigsResponse replace(KafkaCall call, AuthorizedAdmin cluster, AlterConfigsRequest request) {
    ResourceConfigs configs = new ResourceConfigs(cluster);
    return new AlterConfigsResponse(new AlterConfigsResponseData().setResponses(calls.eachOfBulk(call,
        request.data().resources(), one -> List.of(one.resourceType(), one.resourceName()), one -> {
          ConfigResource resource = resource(one.resourceType(), one.resourceName());
          List<Change> settings =
              one.configs().stream().map(config -> change(resource, config.name(), OpType.SET, config.value()))
                  .toList();
          configs.replace(resource, toStore(cluster, resource, settings), request.data().validateOnly());
          return replaced(one).setErrorMessage(null);
        }, (one, failure) -> replaced(one).setErrorCode(error(one.resourceType(), failure))
            .setErrorMessage(AdminCalls.message(failure)))));
  }

  private static AlterConfigsResponseData.AlterConfigsResourceResponse replaced(
      AlterConfigsRequestData.AlterConfigsResource resource) {
    return new AlterConfigsResponseData.AlterConfigsResourceResponse().setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private IncrementalAlterConfigsResponse alter(KafkaCall call, AuthorizedAdmin cluster,
      IncrementalAlterConfigsRequest request) {
    ResourceConfigs configs = new ResourceConfigs(cluster);
    return new IncrementalAlterConfigsResponse(
        new IncrementalAlterConfigsResponseData().setResponses(calls.eachOfBulk(call,
            request.data().resources(), one -> List.of(one.resourceType(), one.resourceName()), one -> {
              ConfigResource resource = resource(one.resourceType(), one.resourceName());
              List<Change> changes = one.configs().stream()
                  .map(
                      config -> change(resource, config.name(), OpType.forId(config.configOperation()), config.value()))
                  .toList();
              configs.alter(resource, toStore(cluster, resource, changes), request.data().validateOnly());
              return altered(one).setErrorMessage(null);
            }, (one, failure) -> altered(one).setErrorCode(error(one.resourceType(), failure))
                .setErrorMessage(AdminCalls.message(failure)))));
  }

  private static IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse altered(
      IncrementalAlterConfigsRequestData.AlterConfigsResource resource) {
    return new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
        .setResourceType(resource.resourceType()).setResourceName(resource.resourceName());
  }

  private static Change change(ConfigResource resource, String name, @Nullable OpType operation,
      @Nullable String value) {
    // A broker's unset and secret settings are reported as null.
    boolean nullable =
        operation == OpType.DELETE || (operation == OpType.SET && resource.type() == ConfigResource.Type.BROKER);
    if (operation == null || (value == null && !nullable)) {
      throw ErrorCode.INVALID_REQUEST.exception("Configuration " + name + " has a null value or an unknown operation.");
    }
    return switch (operation) {
      case SET -> new Change(name, value);
      case DELETE -> new Change(name, null);
      case APPEND -> new Change(name, value, ListOperation.APPEND);
      case SUBTRACT -> new Change(name, value, ListOperation.SUBTRACT);
    };
  }

  /** Omits the values that are accepted without being stored. */
  private List<Change> toStore(AuthorizedAdmin cluster, ConfigResource resource, List<Change> changes) {
    MetadataImage image = cluster.image();
    changes.forEach(change -> KafkaConfigs.checkThrottle(resource, change));
    BiPredicate<String, String> omitted =
        resource.type() == ConfigResource.Type.BROKER ? isCurrentValue(cluster, resource, changes) : (_, _) -> false;
    return changes.stream().filter(change -> change.value() == null || change.operation() != null
        || !omitted.test(change.name(), change.value()))
        .map(change -> isDefaultOutOfBounds(image, resource, change) ? new Change(change.name(), null) : change)
        .toList();
  }

  /**
   * A group's default can be outside the bounds for a group's own value. A client may send back that default, which
   * resets the setting.
   */
  private boolean isDefaultOutOfBounds(MetadataImage image, ConfigResource resource, Change change) {
    String value = change.value();
    return resource.type() == ConfigResource.Type.GROUP && value != null && change.operation() == null
        && GroupConfigs.all().stream().anyMatch(key -> key.name().equals(change.name())
            && key.canonical(value).isEmpty() && value.equals(reported.groupDefault(image, resource, key).value()));
  }

  /** Most settings of a single broker cannot change, but a client may send back the values that it has read. */
  private BiPredicate<String, String> isCurrentValue(AuthorizedAdmin cluster, ConfigResource broker,
      List<Change> changes) {
    if (changes.stream().allMatch(change -> change.value() == null || BrokerConfigs.key(change.name()).isPresent())) {
      return (_, _) -> false;
    }
    Map<String, @Nullable String> current = new HashMap<>();
    reported.of(cluster.image(), broker, new ResourceConfigs(cluster).describe(broker))
        .forEach(setting -> current.put(setting.name(), setting.value()));
    return (name, value) -> BrokerConfigs.key(name).isEmpty() && value.equals(current.get(name));
  }

  private static ConfigResource resource(byte type, String name) {
    if (type == TOPIC) {
      return ConfigResource.topic(name);
    }
    if (type == GROUP) {
      GroupConfigs.idProblem(name).ifPresent(problem -> {
        throw ErrorCode.INVALID_REQUEST.exception(problem);
      });
      return ConfigResource.group(name);
    }
    if (type != BROKER) {
      throw ErrorCode.INVALID_REQUEST
          .exception("Resources of type " + org.apache.kafka.common.config.ConfigResource.Type.forId(type)
              + " have no settings in Ottla; use TOPIC, GROUP or BROKER. Log levels are the cluster-wide settings "
              + "logging.level.LOGGER (--entity-type brokers --entity-default).");
    }
    try {
      return name.isEmpty() ? ConfigResource.CLUSTER : ConfigResource.broker(Integer.parseInt(name));
    } catch (NumberFormatException e) {
      throw ErrorCode.INVALID_REQUEST.exception("A broker's resource name must be its id, not '" + name + "'.");
    }
  }

  private static short error(byte type, OttlaException failure) {
    if (type == GROUP) {
      return AdminCalls.groupError(failure);
    }
    return type == TOPIC ? AdminCalls.topicError(failure) : AdminCalls.clusterError(failure);
  }
}
