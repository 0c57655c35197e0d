package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.CopiedSettings;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates changes to a topic's settings and generates their records. A request is applied atomically. */
final class TopicConfigControl {
  /** Settings that are fixed for internal topics. Changing them could delete state or reject its records. */
  private static final List<String> FIXED_INTERNAL_CONFIGS = List.of(TopicConfigs.CLEANUP_POLICY,
      TopicConfigs.MAX_MESSAGE_BYTES);

  private TopicConfigControl() {
  }

  static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterTopicConfigsRequest request) {
    return alter(image, request, false);
  }

  /** Like {@link #alter}, but may change the copied settings of a mirror topic. */
  static Decision<AlterTopicConfigsResponse> alterForMirror(MetadataImage image, AlterTopicConfigsRequest request) {
    return alter(image, request, true);
  }

  private static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterTopicConfigsRequest request,
      boolean byMirror) {
    Set<String> names = new TreeSet<>();
    for (Change change : request.changes()) {
      if (!names.add(change.name())) {
        throw new OttlaException(ErrorCode.INVALID_REQUEST,
            "Configuration " + change.name() + " occurs twice in the request.");
      }
    }
    TopicImage found = TopicControl.require(image, request.topic());
    ConfigResource resource = ConfigResource.topic(request.topic());
    SortedMap<String, String> stored = image.configs(resource);
    SortedMap<String, String> wanted = new TreeMap<>(stored);
    Set<String> given = new TreeSet<>();
    for (Change change : request.changes()) {
      apply(wanted, ListChanges.resolve(change, TopicConfigs.key(change.name()),
          key -> image.topicConfig(found, key.name()).value()));
      if (change.value() != null) {
        given.add(change.name());
      }
    }
    KeyFormatControl.prepareChange(image, found, wanted, byMirror);
    if (image.isInternal(found)) {
      requireFixedUnchanged(image, found, stored, wanted);
      if (image.settings(wanted).readOnly()) {
        throw ErrorCode.INVALID_CONFIG.exception("Topic " + found.name() + " is internal, so it cannot be read-only.");
      }
    }
    if (!byMirror) {
      // A client may send back the effective values that it has read.
      names.stream().filter(name -> CopiedSettings.includes(name) && isChanged(image, found, name, stored, wanted))
          .forEach(name -> MirrorControl.requireNotMirrored(image, found.name(), name + " cannot be changed"));
    }
    TopicTyping typing = TopicTyping.of(wanted);
    if (!found.isTyped() && typing.isTyped()) {
      requireTypeable(image, found);
    }
    TopicSettings after = image.settings(wanted);
    if (!request.capMinIsr()) {
      TopicConfigs.conflict(image.settings(found), after, given, mostReplicas(found)).ifPresent(conflict -> {
        throw new OttlaException(ErrorCode.INVALID_CONFIG, conflict);
      });
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : names) {
      if (!Objects.equals(stored.get(name), wanted.get(name))) {
        records.add(new ConfigRecord(resource, name, wanted.get(name)));
      }
    }
    records.addAll(RemoteSettingsControl.recordsOfChange(image, found, wanted));
    KeyFence.recordOfChange(image, found, typing).ifPresent(records::add);
    clearElrs(found, image.configuredMinIsr(found), after.minInsyncReplicas(), records);
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "The change takes " + size.describe() + ". Change fewer settings per request.");
    }
    return records.isEmpty() || request.validateOnly()
        ? Decision.accept(List.of(), new AlterTopicConfigsResponse(image.index()), image.index())
        : Decision.accept(records, new AlterTopicConfigsResponse(image.index() + 1), image.index());
  }

  private static void requireTypeable(MetadataImage image, TopicImage topic) {
    if (image.isInternal(topic)) {
      throw ErrorCode.INVALID_CONFIG
          .exception("Topic " + topic.name() + " is internal, so its keys and values cannot be validated.");
    }
    if (topic.hasSchema()) {
      throw ErrorCode.TOPIC_SCHEMA_CONFLICT.exception("Topic " + topic.name() + " has a JSON Schema of its own, so it "
          + "cannot also use the schema registry. Delete the topic's schema first.");
    }
  }

  /** Rejects a change to an internal topic's fixed settings. A client may send back their effective values. */
  private static void requireFixedUnchanged(MetadataImage image, TopicImage topic, Map<String, String> stored,
      Map<String, String> wanted) {
    for (String name : FIXED_INTERNAL_CONFIGS) {
      if (isChanged(image, topic, name, stored, wanted)) {
        throw new OttlaException(ErrorCode.INVALID_CONFIG, "Topic '" + topic.name() + "' stores "
            + image.internalUse(topic).orElseThrow().contents() + ", which could be lost if "
            + String.join(" or ", FIXED_INTERNAL_CONFIGS) + " were changed.");
      }
    }
  }

  private static boolean isChanged(MetadataImage image, TopicImage topic, String name, Map<String, String> stored,
      Map<String, String> wanted) {
    String value = wanted.get(name);
    return !Objects.equals(value, stored.get(name)) && !image.topicConfig(topic, name).value().equals(value);
  }

  private static void apply(SortedMap<String, String> configs, Change change) {
    String name = change.name();
    String value = change.value();
    if (TopicConfigs.key(name).isEmpty()) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG, TopicConfigs.unknown(name));
    }
    if (value == null) {
      configs.remove(name);
      return;
    }
    TopicConfigs.problem(name, value).ifPresent(problem -> {
      throw new OttlaException(ErrorCode.INVALID_CONFIG, problem);
    });
    configs.put(name, TopicConfigs.canonical(name, value));
  }

  private static int mostReplicas(TopicImage topic) {
    return topic.partitions().stream().mapToInt(state -> state.target().size()).max().orElse(0);
  }

  /**
   * Clears the ELR of each partition whose effective min ISR changes, because the ELR is valid only for the old value.
   * A partition with an empty ISR keeps its ELR: it commits no records, and it needs the ELR to elect a leader.
   */
  static void clearElrs(TopicImage topic, int oldMinIsr, int newMinIsr, List<MetadataRecord> records) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      PartitionState state = topic.partitions().get(number);
      if (!state.isr().isEmpty() && !state.elr().isEmpty()
          && Math.min(oldMinIsr, state.countedReplicas()) != Math.min(newMinIsr, state.countedReplicas())) {
        records.add(new PartitionChange(topic.id(), number, null, null, List.of(), null, null, null, null, null, null));
      }
    }
  }
}
