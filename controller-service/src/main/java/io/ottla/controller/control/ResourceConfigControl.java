package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates changes to the settings of one group or one broker, and generates their records. A request is applied
 * atomically. Only defined settings with valid values are stored, which bounds the size of a resource's settings.
 */
final class ResourceConfigControl {
  private ResourceConfigControl() {
  }

  static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterResourceConfigsRequest request) {
    ConfigResource resource = new ConfigResource(request.type(), request.name());
    List<ConfigKey> keys = switch (resource.type()) {
      case GROUP -> GroupConfigs.all();
      case BROKER -> BrokerConfigs.all();
      case CLUSTER, TOPIC -> throw ErrorCode.INVALID_REQUEST.exception("The resource must be a group or a broker.");
    };
    Map<String, String> stored = image.configs(resource);
    Map<String, String> wanted = new TreeMap<>(stored);
    Set<String> names = new TreeSet<>();
    List<MetadataRecord> records = new ArrayList<>();
    for (Change change : request.changes()) {
      String name = change.name();
      if (!names.add(name)) {
        throw ErrorCode.INVALID_REQUEST.exception("Configuration " + name + " occurs twice in the request.");
      }
      String value = value(keys, stored, change);
      wanted.compute(name, (_, _) -> value);
      if (!Objects.equals(stored.get(name), value)) {
        records.add(new ConfigRecord(resource, name, value));
      }
    }
    if (resource.type() == ConfigResource.Type.GROUP) {
      checkGroup(image, resource, wanted);
      records.addAll(ShareGroupControl.follow(image, request, wanted));
      EntrySize size = EntrySize.of(records);
      if (!size.fits()) {
        throw ErrorCode.INVALID_CONFIG.exception("Changing the queues of this group needs " + size.describe()
            + ". Change each queue with PUT /queues.");
      }
    } else if (!wanted.isEmpty()) {
      requireRegistered(image, resource);
    }
    return records.isEmpty() || request.validateOnly()
        ? Decision.accept(List.of(), new AlterTopicConfigsResponse(image.index()), image.index())
        : Decision.accept(records, new AlterTopicConfigsResponse(image.index() + 1), image.index());
  }

  /** Validates a change and returns the canonical value to store, or null to delete the setting. */
  private static @Nullable String value(List<ConfigKey> keys, Map<String, String> stored, Change change) {
    ConfigKey key = keys.stream().filter(known -> known.name().equals(change.name())).findFirst()
        .orElseThrow(() -> ErrorCode.INVALID_CONFIG.exception("Unknown configuration " + change.name()
            + ". This resource has the settings " + keys.stream().map(ConfigKey::name).toList() + "."));
    String value = ListChanges
        .resolve(change, Optional.of(key), list -> stored.getOrDefault(list.name(), list.defaultValue())).value();
    return value == null || (value.isBlank() && key.equals(ShareGroupConfigs.DEAD_LETTER_TOPIC))
        ? null
        : key.canonical(value).orElseThrow(() -> ErrorCode.INVALID_CONFIG.exception(key.problem(value).orElseThrow()));
  }

  private static void checkGroup(MetadataImage image, ConfigResource group, Map<String, String> wanted) {
    GroupConfigs.idProblem(group.name()).ifPresent(problem -> {
      throw ErrorCode.INVALID_REQUEST.exception(problem);
    });
    GroupConfigs.conflict(wanted, GroupConfigs.sessionTimeoutMs(wanted, image.defaultSessionTimeoutMs()))
        .ifPresent(conflict -> {
          throw ErrorCode.INVALID_CONFIG.exception(conflict);
        });
    if (!wanted.isEmpty() && image.configs(group).isEmpty()
        && image.groupsWithConfigs().size() >= GroupConfigs.MAX_GROUPS) {
      throw ErrorCode.INVALID_CONFIG.exception("At most " + GroupConfigs.MAX_GROUPS
          + " groups can have settings. Delete the settings of groups that are no longer used.");
    }
  }

  /** Only a registered broker has settings, so that unregistering the broker deletes them. */
  private static void requireRegistered(MetadataImage image, ConfigResource broker) {
    if (image.brokers().keySet().stream().map(ConfigResource::broker).noneMatch(broker::equals)) {
      throw ErrorCode.UNKNOWN_BROKER.exception("Broker " + broker.name()
          + " is not registered; the registered brokers are " + image.brokers().keySet() + ".");
    }
  }
}
