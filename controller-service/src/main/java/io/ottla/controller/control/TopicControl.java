package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveTopic;
import io.ottla.common.metadata.MetadataRecord.TopicRecord;
import io.ottla.common.metadata.PartitionCountHistory;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.TopicOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreatePartitionsResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicResponse;
import io.ottla.common.wire.admin.RestoreTopicRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Validates requests to create topics, add partitions and delete topics, and generates their records. The methods are
 * pure functions, except for their use of the random source.
 */
final class TopicControl {
  private static final String DEFAULT_REPLICATION = "3";
  private static final String DEFAULT_PARTITIONS = "1";
  private static final String DEFAULT_OFFSETS_PARTITIONS = "50";
  private static final int MAX_BATCH_RECORDS = 1_000;
  /**
   * The offsets topic's settings: compacted, with small segments so that a new coordinator loads it quickly, and with a
   * batch size limit that fits any group record regardless of the cluster's default.
   */
  private static final Map<String, String> OFFSETS_CONFIGS = Map.of(TopicConfigs.CLEANUP_POLICY, TopicConfigs.COMPACT,
      TopicConfigs.SEGMENT_BYTES, "104857600", TopicConfigs.MAX_MESSAGE_BYTES, "1048588");

  /**
   * The partition count of the other internal topics, which spreads their coordinators evenly over up to four brokers.
   */
  private static final int STATE_PARTITIONS = 12;
  /** The other internal topics get a record for each operation and have few keys, so they are compacted sooner. */
  private static final Map<String, String> STATE_CONFIGS = Map.of(TopicConfigs.CLEANUP_POLICY, TopicConfigs.COMPACT,
      TopicConfigs.SEGMENT_BYTES, "16777216", TopicConfigs.MAX_MESSAGE_BYTES, "1048588");

  private final RandomSource random;

  TopicControl(RandomSource random) {
    this.random = random;
  }

  /**
   * @param removedUpTo a metadata log index after which no topic has been deleted
   */
  Decision<CreateTopicResponse> create(MetadataImage image, long removedUpTo, CreateTopicRequest request) {
    return create(image, removedUpTo, request, null);
  }

  /** @param restore the remote state with which the topic starts, or null for an empty topic */
  Decision<CreateTopicResponse> create(MetadataImage image, long removedUpTo, CreateTopicRequest request,
      @Nullable RestoreTopicRequest restore) {
    UUID chosen = request.topicId();
    if (chosen != null && !request.validateOnly()) {
      Optional<TopicImage> existingTopic = image.topic(chosen);
      if (existingTopic.isPresent()) {
        return retriedCreation(image, existingTopic.get(), request);
      }
      if (request.chosenAtIndex() < removedUpTo) {
        throw new OttlaException(ErrorCode.STALE_TOPIC_ID, "Topic id " + chosen + " was chosen at index "
            + request.chosenAtIndex() + ", but a topic may have been deleted as late as index " + removedUpTo
            + "; retry with a new topic id.");
      }
    }
    boolean usesDefault = request.replicationFactor() == null && request.assignments() == null;
    return create(image, request, true,
        usesDefault ? clusterNumber(image, ClusterConfigs.DEFAULT_REPLICATION_FACTOR, DEFAULT_REPLICATION) : 0,
        restore);
  }

  /** Returns the existing topic to a client that retries a successful creation because the response was lost. */
  private static Decision<CreateTopicResponse> retriedCreation(MetadataImage image, TopicImage topic,
      CreateTopicRequest request) {
    if (!topic.name().equals(request.name())) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "Topic id " + topic.id() + " belongs to another topic.");
    }
    return existing(image, topic);
  }

  private static Decision<CreateTopicResponse> existing(MetadataImage image, TopicImage topic) {
    return Decision.accept(List.of(), new CreateTopicResponse(topic.id(), topic.name(), topic.partitions().size(),
        topic.partition(0).map(first -> first.replicas().size()).orElse(0), image.index()), image.index());
  }

  /**
   * Creates an internal topic on the first request, and otherwise returns the existing topic. If a user topic already
   * has the default name, a numeric suffix is added.
   */
  Decision<CreateTopicResponse> createInternal(MetadataImage image, InternalTopic internal) {
    Optional<TopicImage> existingTopic = image.topic(internal);
    if (existingTopic.isPresent()) {
      return existing(image, existingTopic.get());
    }
    boolean offsets = internal == InternalTopic.OFFSETS;
    String name = internal.usualName();
    for (int number = 2; image.topic(name).isPresent() || collision(image, name).isPresent(); number++) {
      name = internal.usualName() + "-" + number;
    }
    Decision<CreateTopicResponse> decision = create(image,
        new CreateTopicRequest(name,
            offsets ? clusterNumber(image, ClusterConfigs.OFFSETS_TOPIC_NUM_PARTITIONS, DEFAULT_OFFSETS_PARTITIONS)
                : STATE_PARTITIONS,
            replicationFactor(image, ClusterConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR), null,
            offsets ? OFFSETS_CONFIGS : STATE_CONFIGS, false),
        false, clusterNumber(image, ClusterConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR, DEFAULT_REPLICATION), null);
    List<MetadataRecord> records = new ArrayList<>(decision.records());
    String id = ((TopicRecord) records.getFirst()).topicId().toString();
    records.add(new ConfigRecord(ConfigResource.CLUSTER, internal.idSetting(), id));
    return new Decision<>(records, decision.result(), decision.waitForIndex());
  }

  /**
   * @param ofUser false for internal topics, which never use the bucket, and are exempt from the brokers' replica
   *     limits because coordinators must work even on full brokers
   * @param wantedFactor the configured replication factor before it was capped, or 0 if the client has chosen it
   */
  private Decision<CreateTopicResponse> create(MetadataImage image, CreateTopicRequest request, boolean ofUser,
      int wantedFactor, @Nullable RestoreTopicRequest restore) {
    checkName(image, request.name());
    List<List<Integer>> assignments = assignments(image, request);
    int replicationFactor = assignments.getFirst().size();
    SortedMap<String, String> configs = checkedConfigs(image, request, replicationFactor);
    if (ofUser) {
      KeyFormatControl.prepareCreation(image, configs, restore != null);
    }
    RemoteTopic.Kind kind = ofUser
        ? RemoteSettingsControl.prepareCreation(image, request.name(), assignments.size(), configs,
            restore == null ? null : restore.kind())
        : null;
    UUID topicId = request.topicId() == null ? unusedId(image) : request.topicId();
    List<MetadataRecord> records =
        records(image, topicId, request.name(), assignments, configs, restore == null ? 0 : restore.leaderEpoch());
    if (restore != null) {
      records.addAll(RemoteControl.recordsOfRestore(image, topicId, assignments.size(), restore));
    } else if (kind != null) {
      records.add(RemoteSettingsControl.recordOfCreation(image, topicId, kind));
    }
    MissingReplicas.recordOfCreation(image, request.name(), wantedFactor, replicationFactor).ifPresent(records::add);
    if (request.assignments() != null && !configs.containsKey(TopicConfigs.REPLICA_BALANCE_ENABLE)) {
      ManualAssignment.recordOfExclusion(image, request.name()).ifPresent(records::add);
    }
    checkSize(request.name(), records, replicationFactor);
    if (ofUser) {
      new ReplicaCounts(image).add(assignments, ErrorCode.INVALID_PARTITIONS);
    }
    return request.validateOnly()
        ? Decision.accept(List.of(),
            new CreateTopicResponse(null, request.name(), assignments.size(), replicationFactor, 0), image.index())
        : Decision.accept(records, new CreateTopicResponse(topicId, request.name(),
            assignments.size(), replicationFactor, image.index() + 1), image.index());
  }

  /**
   * Adds partitions to a topic without changing the existing ones. The new partitions get the replication factor of
   * partition 0. Unless the request assigns them, they are placed on the least loaded brokers.
   */
  Decision<CreatePartitionsResponse> createPartitions(MetadataImage image, CreatePartitionsRequest request) {
    int partitions = request.partitions();
    TopicImage found = requireNonInternal(image, request.topic());
    int present = found.partitions().size();
    if (partitions <= present) {
      throw new OttlaException(ErrorCode.INVALID_PARTITIONS, "Topic '" + request.topic() + "' has " + present
          + " partitions; the partition count can only be increased, but the request specifies " + partitions + ".");
    }
    checkPartitionCount(partitions);
    if (image.remote().topic(found.id()) != null) {
      RemoteSettingsControl.requireRestorable(found.name(), partitions);
    }
    RecoveryControl.requireFinished(image, "Partitions cannot be added");
    int replicationFactor = found.partitions().getFirst().target().size();
    List<List<Integer>> assignments = request.assignments();
    if (assignments == null) {
      checkBrokers(image, replicationFactor);
      assignments = ReplicaPlacer.growing(image, found, random).place(partitions - present, replicationFactor);
    } else {
      ManualAssignment.checkAdded(image, assignments, present, partitions, replicationFactor);
    }
    List<MetadataRecord> records = new ArrayList<>();
    int leaderEpoch = TopicOrigin.of(image, found).firstLeaderEpoch();
    for (List<Integer> replicas : assignments) {
      records.add(new PartitionRecord(found.id(), present + records.size(), created(image, replicas, leaderEpoch)));
    }
    records.add(PartitionCountHistory.recordOfGrowth(image, found,
        Objects.requireNonNullElse(request.timeMs(), PartitionCountHistory.UNKNOWN_TIME)));
    if (request.assignments() != null) {
      ManualAssignment.recordOfExclusion(image, found.name()).ifPresent(records::add);
    }
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw new OttlaException(ErrorCode.INVALID_PARTITIONS,
          "The new partitions take " + size.describe() + ". Add fewer partitions per request.");
    }
    new ReplicaCounts(image).add(assignments, ErrorCode.INVALID_PARTITIONS);
    return request.validateOnly()
        ? Decision.accept(List.of(), new CreatePartitionsResponse(partitions, replicationFactor, 0), image.index())
        : Decision.accept(records, new CreatePartitionsResponse(partitions, replicationFactor, image.index() + 1),
            image.index());
  }

  Decision<DeleteTopicResponse> delete(MetadataImage image, DeleteTopicRequest request) {
    if (image.clusterConfig(ClusterConfigs.DELETE_TOPIC_ENABLE.name()).filter("false"::equals).isPresent()) {
      throw ErrorCode.TOPIC_DELETION_DISABLED
          .exception("Topic deletion is disabled by the cluster setting delete.topic.enable.");
    }
    UUID expected = request.topicId();
    if (expected != null && !expected.equals(image.topicIdsByName().get(request.name()))) {
      throw new OttlaException(ErrorCode.UNKNOWN_TOPIC_ID, "Topic " + request.name() + " with id " + expected
          + " does not exist. A topic that was re-created has a new id.");
    }
    TopicImage topic = requireNonInternal(image, request.name());
    List<MetadataRecord> records = new ArrayList<>(List.of(new RemoveTopic(topic.id())));
    records.addAll(TopicOrigin.recordsOfDeletion(image, topic));
    return Decision.accept(records, new DeleteTopicResponse(topic.id(), image.index() + 1), image.index());
  }

  /** @throws OttlaException if any of the requests is invalid, or their records do not fit into one entry */
  Decision<List<AdminResponse>> decideAll(MetadataImage before, long removedUpTo, List<AdminRequest<?>> requests) {
    List<MetadataRecord> records = new ArrayList<>();
    List<AdminResponse> responses = new ArrayList<>();
    MetadataImage image = before;
    for (AdminRequest<?> request : requests) {
      Decision<? extends AdminResponse> decision = switch (request) {
        case CreateTopicRequest create -> create(image, removedUpTo, create);
        case DeleteTopicRequest delete -> delete(image, delete);
        case AlterTopicConfigsRequest alter -> TopicConfigControl.alter(image, alter);
        default -> throw new IllegalArgumentException(request + " cannot be part of a batch");
      };
      records.addAll(decision.records());
      if (records.size() > MAX_BATCH_RECORDS) {
        throw ErrorCode.INVALID_REQUEST.exception("The batch has too many changes. Send its items separately.");
      }
      responses.add(decision.value().orElseThrow());
      image = image.withPending(decision.records());
    }
    if (!EntrySize.of(records).fits()) {
      throw ErrorCode.INVALID_REQUEST.exception("The batch is too large for one entry. Send its items separately.");
    }
    return Decision.accept(records, List.copyOf(responses), before.index());
  }

  private static void checkName(MetadataImage image, String name) {
    TopicName.problem(name).ifPresent(problem -> {
      throw new OttlaException(ErrorCode.INVALID_TOPIC_NAME, problem);
    });
    if (image.topicIdsByName().containsKey(name)) {
      throw new OttlaException(ErrorCode.TOPIC_EXISTS, "Topic '" + name + "' already exists.");
    }
    collision(image, name).ifPresent(other -> {
      throw new OttlaException(ErrorCode.INVALID_TOPIC_NAME,
          "Topic '" + name + "' collides with existing topic '" + other + "': '.' and '_' count as equal.");
    });
  }

  private List<List<Integer>> assignments(MetadataImage image, CreateTopicRequest request) {
    Map<Integer, List<Integer>> given = request.assignments();
    if (given == null) {
      return placed(image, request);
    }
    if (request.partitions() != null || request.replicationFactor() != null) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "Specify either assignments or partition count and replication factor, not both.");
    }
    SortedMap<Integer, List<Integer>> manual = new TreeMap<>(given);
    ManualAssignment.check(image, manual);
    return List.copyOf(manual.values());
  }

  private List<List<Integer>> placed(MetadataImage image, CreateTopicRequest request) {
    Integer requestedPartitions = request.partitions();
    int partitions = requestedPartitions == null
        ? clusterNumber(image, ClusterConfigs.NUM_PARTITIONS, DEFAULT_PARTITIONS)
        : requestedPartitions;
    checkPartitionCount(partitions);
    Integer requestedFactor = request.replicationFactor();
    int replicationFactor = requestedFactor == null
        ? replicationFactor(image, ClusterConfigs.DEFAULT_REPLICATION_FACTOR)
        : requestedFactor;
    checkBrokers(image, replicationFactor);
    return ReplicaPlacer.of(image, random).place(partitions, replicationFactor);
  }

  /** Returns the replication factor in the given cluster setting, capped at the number of eligible brokers. */
  private static int replicationFactor(MetadataImage image, String setting) {
    int usable = (int) image.brokers().values().stream().filter(broker -> ReplicaPlacer.mayTakeReplicas(image, broker))
        .count();
    return Math.min(clusterNumber(image, setting, DEFAULT_REPLICATION), Math.max(1, usable));
  }

  /** Checks that there are enough brokers for the replication factor, and that at least one of them is active. */
  static void checkBrokers(MetadataImage image, int replicationFactor) {
    if (replicationFactor < 1) {
      throw new OttlaException(ErrorCode.INVALID_REPLICATION_FACTOR, "Replication factor must be larger than 0.");
    }
    List<BrokerRegistration> usable = image.brokers().values().stream()
        .filter(broker -> ReplicaPlacer.mayTakeReplicas(image, broker)).toList();
    if (usable.stream().noneMatch(BrokerRegistration::active)) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "No broker is active; retry when a broker is "
          + "available.");
    }
    if (replicationFactor > usable.size()) {
      throw new OttlaException(ErrorCode.INVALID_REPLICATION_FACTOR,
          "Replication factor: " + replicationFactor + " larger than available brokers: " + usable.size() + ".");
    }
  }

  static TopicImage require(MetadataImage image, String name) {
    return image.topic(name).orElseThrow(
        () -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic '" + name + "' does not exist."));
  }

  /** Returns the named topic unless it is internal. Deleting or expanding an internal topic would lose state. */
  private static TopicImage requireNonInternal(MetadataImage image, String name) {
    TopicImage topic = require(image, name);
    if (image.isInternal(topic)) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "Topic '" + name + "' is internal: it stores " + image.internalUse(topic).orElseThrow().contents()
              + ", so it cannot be deleted and its partition count cannot be changed.");
    }
    return topic;
  }

  private static int clusterNumber(MetadataImage image, String key, String defaultValue) {
    return Integer.parseInt(image.clusterConfig(key).orElse(defaultValue));
  }

  static void checkPartitionCount(int partitions) {
    if (partitions < 1) {
      throw new OttlaException(ErrorCode.INVALID_PARTITIONS, "Number of partitions must be larger than 0.");
    }
    if (partitions >= MetadataRecord.MAX_PER_ENTRY) {
      throw new OttlaException(ErrorCode.INVALID_PARTITIONS,
          "Number of partitions must be smaller than " + MetadataRecord.MAX_PER_ENTRY
              + ": a topic is created atomically, in one entry of the metadata log. Spread the data over several "
              + "topics.");
    }
  }

  /** Validates a new topic's settings and returns them in canonical form. */
  private static SortedMap<String, String> checkedConfigs(MetadataImage image, CreateTopicRequest request,
      int replicationFactor) {
    SortedMap<String, String> configs = new TreeMap<>();
    new TreeMap<>(request.configs()).forEach((name, value) -> {
      TopicConfigs.problem(name, value).ifPresent(problem -> {
        throw new OttlaException(ErrorCode.INVALID_CONFIG, problem);
      });
      configs.put(name, TopicConfigs.canonical(name, value));
    });
    if (!request.capMinIsr()) {
      TopicConfigs.conflict(image.settings(Map.of()), image.settings(configs), configs.keySet(), replicationFactor)
          .ifPresent(conflict -> {
            throw new OttlaException(ErrorCode.INVALID_CONFIG, conflict);
          });
    }
    return configs;
  }

  private static List<MetadataRecord> records(MetadataImage image, UUID topicId, String name,
      List<List<Integer>> assignments, SortedMap<String, String> configs, int leastLeaderEpoch) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new TopicRecord(topicId, name));
    int leaderEpoch = Math.max(leastLeaderEpoch, TopicOrigin.nextLeaderEpoch(image, name));
    // Partitions with the same replicas have the same initial state, so they share one instance.
    Map<List<Integer>, PartitionState> states = new HashMap<>();
    for (int number = 0; number < assignments.size(); number++) {
      records.add(new PartitionRecord(topicId, number,
          states.computeIfAbsent(assignments.get(number), replicas -> created(image, replicas, leaderEpoch))));
    }
    records.addAll(TopicOrigin.recordsOfCreation(image, name));
    configs.forEach((key, value) -> records.add(new ConfigRecord(ConfigResource.topic(name), key, value)));
    return records;
  }

  /** Returns the initial state of a partition, whose ISR contains only the active replicas. */
  static PartitionState created(MetadataImage image, List<Integer> replicas, int leaderEpoch) {
    List<UUID> directories = replicas.stream()
        .map(id -> image.broker(id).map(BrokerRegistration::directoryForNewReplica)
            .orElse(PartitionState.UNASSIGNED_DIRECTORY))
        .toList();
    return PartitionState.created(replicas, replicas.stream().filter(image::isActive).toList(), directories,
        leaderEpoch);
  }

  private UUID unusedId(MetadataImage image) {
    UUID id = random.nextUuid();
    while (image.topic(id).isPresent()) {
      id = random.nextUuid();
    }
    return id;
  }

  /** Checks that the topic's records fit into one entry, because topic creation is atomic. */
  private static void checkSize(String name, List<MetadataRecord> records, int replicationFactor) {
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw new OttlaException(ErrorCode.INVALID_PARTITIONS, "Topic '" + name + "' with replication factor "
          + replicationFactor + " takes " + size.records() + " records of " + size.bytes()
          + " bytes; a topic is created atomically, "
          + "in one entry of at most " + MetadataRecord.MAX_PER_ENTRY + " records and " + MetadataRecord.MAX_ENTRY_BYTES
          + " bytes. Create it with fewer partitions or replicas, or spread the data over several topics.");
    }
  }

  /** Returns an existing topic whose name differs only in '.' versus '_', which metric names do not distinguish. */
  private static Optional<String> collision(MetadataImage image, String name) {
    String folded = withUnderscores(name);
    boolean foldable = folded.indexOf('_') >= 0;
    return foldable
        ? image.topicIdsByName().keySet().stream().filter(other -> withUnderscores(other).equals(folded)).findFirst()
        : Optional.empty();
  }

  private static String withUnderscores(String name) {
    return name.replace('.', '_');
  }
}
