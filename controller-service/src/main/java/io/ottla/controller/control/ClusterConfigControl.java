package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.BalanceConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.LogLevels;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Validates changes to cluster-wide settings and generates their records. A request is applied atomically. */
final class ClusterConfigControl {
  private ClusterConfigControl() {
  }

  /** @param initial the settings with which this controller would initialize a cluster */
  static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterClusterConfigsRequest request,
      Map<String, String> initial) {
    Set<String> names = new TreeSet<>();
    Map<String, String> after = new TreeMap<>(image.configs(ConfigResource.CLUSTER));
    List<MetadataRecord> records = new ArrayList<>();
    for (Change change : request.changes()) {
      String name = change.name();
      if (!names.add(name)) {
        throw new OttlaException(ErrorCode.INVALID_REQUEST, "Configuration " + name + " occurs twice in the request.");
      }
      String value = value(image, ListChanges.resolve(change, TopicConfigs.keyOfDefault(name),
          key -> image.clusterConfig(name).orElse(key.defaultValue())));
      if (value == null && ClusterConfigs.changesOnlyByName(name)) {
        value = initial.get(name); // the built-in default must not apply until a periodic task writes this value
      }
      String before = value == null ? after.remove(name) : after.put(name, value);
      if (!Objects.equals(before, value)) {
        records.add(new ConfigRecord(ConfigResource.CLUSTER, name, value));
      }
      if (name.equals(BalanceConfigs.MODE.name()) && BalanceConfigs.OFF.equals(value)) {
        BalanceRun.recordOf(image, false).ifPresent(records::add);
      }
    }
    if (!records.isEmpty()) {
      requireFewLoggers(after);
      if (names.contains(ClusterConfigs.MIN_INSYNC_REPLICAS)) {
        clearElrs(image, after, records);
      }
      records.addAll(RemoteSettingsControl.recordsOfDefaults(image, records));
    }
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG, "The change starts or ends the copies of too many topics: it "
          + "takes " + size.describe() + ". Set " + RemoteConfigs.BACKUP_ENABLE + " on some of the topics first.");
    }
    return records.isEmpty() || request.validateOnly()
        ? Decision.accept(List.of(), new AlterTopicConfigsResponse(image.index()), image.index())
        : Decision.accept(records, new AlterTopicConfigsResponse(image.index() + 1), image.index());
  }

  private static void requireFewLoggers(Map<String, String> configs) {
    if (LogLevels.of(configs).size() > LogLevels.MAX_LOGGERS) {
      throw ErrorCode.INVALID_CONFIG
          .exception("At most " + LogLevels.MAX_LOGGERS + " loggers can have a level. Reset some of them first.");
    }
  }

  /** Clears the ELRs that a new min ISR invalidates in the topics that inherit it. */
  private static void clearElrs(MetadataImage image, Map<String, String> after, List<MetadataRecord> records) {
    ConfigKey key = TopicConfigs.keyOfDefault(ClusterConfigs.MIN_INSYNC_REPLICAS).orElseThrow();
    int minIsr = Integer.parseInt(after.getOrDefault(key.clusterName(), key.defaultValue()));
    image.topics().stream().filter(topic -> image.topicConfig(topic, key.name()).source() != ConfigValue.Source.TOPIC)
        .forEach(topic -> TopicConfigControl.clearElrs(topic, image.configuredMinIsr(topic), minIsr, records));
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw ErrorCode.INVALID_CONFIG.exception("Too many partitions are below their min.insync.replicas: the change "
          + "takes " + size.describe() + ". Wait until they are in sync, or change some of their topics first.");
    }
  }

  /** Validates a change and returns the canonical value to store, or null to delete the setting. */
  private static @Nullable String value(MetadataImage image, Change change) {
    String name = change.name();
    String value = change.value();
    if (name.equals("replica.selector.class")) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG,
          "Configuration replica.selector.class does not exist. Set replica.selector to rack or leader.");
    }
    if (ClusterConfigs.REMOVED.contains(name)) {
      if (value == null) {
        return null; // a broker of release 0.4.0 resets it with all settings that a request does not name
      }
      throw ErrorCode.INVALID_CONFIG
          .exception("Configuration " + name + " was removed in release 0.5.0; see docs/guides/upgrading.md.");
    }
    if (!ClusterConfigs.isDynamic(name)) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG,
          "Configuration " + name + (image.clusterConfig(name).isPresent()
              ? " is permanent: neither a request nor a restart changes the value that the cluster has stored."
              : " cannot be changed while the cluster is running."));
    }
    if (value == null) {
      return null;
    }
    ClusterConfigs.problem(name, value).ifPresent(problem -> {
      throw new OttlaException(ErrorCode.INVALID_CONFIG, problem);
    });
    return ClusterConfigs.canonical(name, value);
  }
}
