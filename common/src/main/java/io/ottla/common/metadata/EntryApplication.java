package io.ottla.common.metadata;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.ProducerIds;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.RegistryRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveTopic;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.MetadataRecord.TopicRecord;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.mirror.MirrorImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.registry.RegistryEditor;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.security.SecurityImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.TreePMap;

/** A single-use builder that applies the records of one log entry to an image, for one {@link MetadataDelta}. */
final class EntryApplication {
  /** The latest state of each changed partition. Excludes the partitions of topics that the same entry deletes. */
  final SortedMap<TopicIdPartition, PartitionState> changedPartitions = new TreeMap<>();
  final Set<UUID> createdTopics = new TreeSet<>();
  final SortedMap<UUID, TopicImage> deletedTopics = new TreeMap<>();
  final SortedSet<Integer> changedBrokers = new TreeSet<>();
  final SortedSet<ConfigResource> changedConfigs = new TreeSet<>();

  private final long index;
  private final long term;
  private final MetadataImage before;
  /** The topics changed so far. They are merged into {@code topicsById} once, after the entry's last record. */
  private final Map<UUID, TopicImage> touchedTopics = new HashMap<>();
  private TreePMap<Integer, BrokerRegistration> brokers;
  private HashPMap<UUID, TopicImage> topicsById;
  private TreePMap<String, UUID> topicIdsByName;
  private TreePMap<ConfigResource, TreePMap<String, String>> configs;
  private long nextProducerId;
  private int level;
  private SecurityImage security;
  private QueueImage queues;
  private RemoteImage remote;
  private MirrorImage mirrors;
  private @Nullable RegistryEditor registry;

  EntryApplication(MetadataImage before, long index, long term) {
    if (index <= before.index() || term < before.term()) {
      throw new MetadataReplayException("entry (" + index + ", term " + term + ") does not follow " + before);
    }
    this.before = before;
    this.index = index;
    this.term = term;
    this.brokers = before.brokers();
    this.topicsById = before.topicsById();
    this.topicIdsByName = before.topicIdsByName();
    this.configs = before.allConfigs();
    this.nextProducerId = before.nextProducerId();
    this.level = before.level();
    this.security = before.security();
    this.queues = before.queues();
    this.remote = before.remote();
    this.mirrors = before.mirrors();
  }

  void apply(MetadataRecord change) {
    switch (change) {
      case RegisterBroker register -> apply(register);
      case UnregisterBroker unregister -> apply(unregister);
      case BrokerChange brokerChange -> apply(brokerChange);
      case TopicRecord topic -> apply(topic);
      case RemoveTopic remove -> apply(remove);
      case PartitionRecord partition -> apply(partition);
      case PartitionChange partitionChange -> apply(partitionChange);
      case ConfigRecord config -> apply(config);
      case SchemaRecord schema -> apply(schema);
      case MetadataRecord.QueueRecord queue -> apply(queue);
      case MetadataRecord.RemoveQueue remove -> apply(remove);
      case ProducerIds ids -> apply(ids);
      case FeatureLevel feature -> apply(feature);
      case SecurityRecord part -> apply(part);
      case RegistryRecord part -> apply(part);
      case RemoteRecord part -> apply(part);
      case MirrorRecord part -> apply(part);
      case MetadataRecord.NextProducerId next -> apply(next);
    }
  }

  /** Builds the new image and checks the invariants that must hold once all of an entry's records are applied. */
  MetadataImage finish() {
    touchedTopics.forEach((id, topic) -> topicsById = topicsById.plus(id, topic));
    MetadataImage image = new MetadataImage(index, term, brokers, topicsById, topicIdsByName, configs,
        nextProducerId, level, security, queues, registry == null ? before.registry() : registry.build(), remote,
        mirrors);
    EntryInvariants.check(before, image, this);
    return image;
  }

  private void apply(RegisterBroker register) {
    BrokerRegistration previous = brokers.get(register.brokerId());
    long lastActiveEpoch = previous == null ? BrokerRegistration.NEVER_ACTIVE : previous.lastActiveEpoch();
    require(previous == null || previous.brokerEpoch() < index, "broker registered twice in one entry", register);
    brokers = brokers.plus(register.brokerId(),
        new BrokerRegistration(register.brokerId(), index, register.incarnationId(), register.directoryIds(),
            register.endpoints(), register.rack(), register.features(), true, false, lastActiveEpoch));
    changedBrokers.add(register.brokerId());
  }

  private void apply(UnregisterBroker unregister) {
    current(unregister.brokerId(), unregister.brokerEpoch(), unregister);
    brokers = brokers.minus(unregister.brokerId());
    changedBrokers.add(unregister.brokerId());
  }

  private void apply(BrokerChange change) {
    BrokerRegistration old = current(change.brokerId(), change.brokerEpoch(), change);
    boolean fenced = or(change.fenced(), old.fenced());
    brokers = brokers.plus(old.brokerId(),
        new BrokerRegistration(old.brokerId(), old.brokerEpoch(), old.incarnationId(),
            or(change.directoryIds(), old.directoryIds()), old.endpoints(), old.rack(), old.features(), fenced,
            or(change.inControlledShutdown(), old.inControlledShutdown()),
            fenced ? old.lastActiveEpoch() : old.brokerEpoch()));
    changedBrokers.add(old.brokerId());
  }

  private void apply(TopicRecord topic) {
    require(knownTopic(topic.topicId()) == null, "topic id is already in use", topic);
    require(!topicIdsByName.containsKey(topic.name()), "topic name is already in use", topic);
    touchedTopics.put(topic.topicId(), TopicImage.empty(topic.topicId(), topic.name()));
    topicIdsByName = topicIdsByName.plus(topic.name(), topic.topicId());
    createdTopics.add(topic.topicId());
  }

  private void apply(RemoveTopic remove) {
    TopicImage topic = topic(remove.topicId(), remove);
    touchedTopics.remove(topic.id());
    topicsById = topicsById.minus(topic.id());
    topicIdsByName = topicIdsByName.minus(topic.name());
    ConfigResource resource = ConfigResource.topic(topic.name());
    if (configs.containsKey(resource)) {
      configs = configs.minus(resource);
      changedConfigs.add(resource);
    }
    for (QueueDefinition queue : queues.values()) {
      if (queue.topicId().equals(topic.id())) {
        queues = queues.minus(queue);
      }
    }
    remote = remote.without(topic.id());
    mirrors = mirrors.without(topic.id());
    deletedTopics.put(topic.id(), topic);
    changedPartitions.subMap(new TopicIdPartition(topic.id(), 0), new TopicIdPartition(topic.id(), Integer.MAX_VALUE))
        .clear();
  }

  private void apply(PartitionRecord partition) {
    TopicImage topic = topic(partition.topicId(), partition);
    PartitionState state = partition.state();
    boolean replaces = state.awaitsReports() && topic.partition(partition.partition())
        .filter(old -> old.leaderEpoch() < state.leaderEpoch() && old.partitionEpoch() < state.partitionEpoch())
        .isPresent();
    require(replaces || partition.partition() == topic.partitions().size(), "partition number is out of sequence",
        partition);
    put(topic, partition.partition(), state);
  }

  /** Always increments the partition epoch. Increments the leader epoch if and only if the leader field is present. */
  private void apply(PartitionChange change) {
    TopicImage topic = topic(change.topicId(), change);
    PartitionState old = topic.partition(change.partition())
        .orElseThrow(() -> new MetadataReplayException("unknown partition in " + change));
    Integer leader = change.leader();
    put(topic, change.partition(),
        new PartitionState(or(change.replicas(), old.replicas()), or(change.isr(), old.isr()),
            or(change.elr(), old.elr()), or(change.lastKnownLeader(), old.lastKnownLeader()),
            or(change.adding(), old.adding()), or(change.removing(), old.removing()), or(leader, old.leader()),
            or(change.leaderRecoveryState(), old.leaderRecoveryState()),
            leader == null ? old.leaderEpoch() : Math.addExact(old.leaderEpoch(), 1),
            Math.addExact(old.partitionEpoch(), 1), or(change.directories(), old.directories())));
  }

  private void apply(ConfigRecord config) {
    ConfigResource resource = config.resource();
    String value = config.value();
    require(resource.type() != ConfigResource.Type.TOPIC || topicIdsByName.containsKey(resource.name()),
        "unknown topic", config);
    TreePMap<String, String> old = or(configs.get(resource), TreePMap.empty());
    TreePMap<String, String> updated = value == null ? old.minus(config.key()) : old.plus(config.key(), value);
    configs = updated.isEmpty() ? configs.minus(resource) : configs.plus(resource, updated);
    if (resource.type() == ConfigResource.Type.TOPIC && TopicTyping.isSetting(config.key())) {
      TopicImage topic = topic(Objects.requireNonNull(topicIdsByName.get(resource.name())), config);
      touchedTopics.put(topic.id(), topic.withTyping(TopicTyping.of(updated)));
    }
    changedConfigs.add(resource);
  }

  private void apply(SchemaRecord schema) {
    TopicImage topic = topic(schema.topicId(), schema);
    int next = topic.schema().version() + (schema.document() == null ? 0 : 1);
    require(schema.schemaVersion() >= next, "schema version does not follow " + topic.schema().version(), schema);
    touchedTopics.put(topic.id(), topic.withSchema(new TopicSchema(schema.schemaVersion(), schema.document())));
    changedConfigs.add(ConfigResource.topic(topic.name()));
  }

  private void apply(MetadataRecord.QueueRecord change) {
    topic(change.queue().topicId(), change);
    require(change.queue().ofShareGroup() || !queues.containsKey(change.queue().name())
        || queues.get(change.queue().name(), change.queue().topicId()) != null,
        "the name belongs to a queue of another topic", change);
    queues = queues.plus(change.queue());
  }

  private void apply(MetadataRecord.RemoveQueue remove) {
    List<QueueDefinition> matches = queues.named(remove.name()).stream()
        .filter(queue -> remove.topicId() == null || queue.topicId().equals(remove.topicId())).toList();
    require(matches.size() == 1, "unknown queue", remove);
    queues = queues.minus(matches.getFirst());
  }

  /** Requires the next producer id to increase, so that no block of ids is allocated twice. */
  private void apply(ProducerIds ids) {
    current(ids.brokerId(), ids.brokerEpoch(), ids);
    require(ids.nextProducerId() > nextProducerId, "producer ids are already allocated up to " + nextProducerId, ids);
    nextProducerId = ids.nextProducerId();
  }

  private void apply(MetadataRecord.NextProducerId next) {
    require(next.nextProducerId() > nextProducerId, "producer ids are already allocated up to " + nextProducerId, next);
    nextProducerId = next.nextProducerId();
  }

  private void apply(RemoteRecord change) {
    remote = remote.apply(change, id -> TopicImage.partitionCount(knownTopic(id)));
  }

  private void apply(MirrorRecord change) {
    mirrors = mirrors.apply(change, id -> knownTopic(id) != null);
  }

  private void apply(FeatureLevel feature) {
    require(feature.name().equals(MetadataLevel.FEATURE), "unknown feature", feature);
    require(feature.level() > level, "the metadata level is already " + level, feature);
    level = MetadataLevel.requireSupported(feature.level());
  }

  private void apply(SecurityRecord change) {
    security = SecurityRecords.apply(security, change, index);
    if (change instanceof MetadataRecord.RemoveUser(String name)) {
      markOwnerDeleted(name);
    }
  }

  private void apply(RegistryRecord change) {
    if (registry == null) {
      registry = new RegistryEditor(before.registry(), index);
    }
    switch (change) {
      case MetadataRecord.RegisteredSchemaRecord schema ->
          registry.addSchema(schema.id(), schema.guid(), schema.content());
      case MetadataRecord.SubjectVersionRecord(String subject, int version, int id) ->
          registry.addVersion(subject, version, id);
      case MetadataRecord.DeleteSubjectVersions delete when delete.permanent() ->
          registry.remove(delete.subject(), delete.schemaVersions());
      case MetadataRecord.DeleteSubjectVersions delete ->
          registry.softDelete(delete.subject(), delete.schemaVersions());
      case MetadataRecord.RegistrySettingsRecord settings ->
          registry.configure(settings.subject(), settings.config(), settings.mode());
      case MetadataRecord.NextSchemaId(long nextId) -> registry.skipIdsTo(nextId);
    }
  }

  /** Gives the user's queues a new revision, so that a concurrent change of a queue cannot undo the mark. */
  private void markOwnerDeleted(String user) {
    for (QueueDefinition queue : queues.values()) {
      QueueOwner owner = queue.owner();
      if (owner != null && owner.ownsAs(user)) {
        queues = queues.plus(queue.with(queue.settings(), queue.webhook()).ownedBy(owner.deleted()));
      }
    }
    configs.forEach((resource, stored) -> {
      QueueOwner owner =
          resource.type() == ConfigResource.Type.GROUP ? ShareGroupConfigs.of(stored).deadLetterOwner() : null;
      if (owner != null && owner.ownsAs(user)) {
        apply(new ConfigRecord(resource, ShareGroupConfigs.OWNER, owner.deleted().text()));
      }
    });
  }

  private void put(TopicImage topic, int partition, PartitionState state) {
    touchedTopics.put(topic.id(), topic.withPartition(partition, state));
    changedPartitions.put(new TopicIdPartition(topic.id(), partition), state);
  }

  private BrokerRegistration current(int brokerId, long brokerEpoch, MetadataRecord change) {
    BrokerRegistration broker = brokers.get(brokerId);
    if (broker == null || broker.brokerEpoch() != brokerEpoch) {
      throw new MetadataReplayException("broker epoch does not match registration " + broker + " in " + change);
    }
    return broker;
  }

  private TopicImage topic(UUID topicId, MetadataRecord change) {
    TopicImage topic = knownTopic(topicId);
    if (topic == null) {
      throw new MetadataReplayException("unknown topic in " + change);
    }
    return topic;
  }

  private @Nullable TopicImage knownTopic(UUID topicId) {
    TopicImage touched = touchedTopics.get(topicId);
    return touched == null ? topicsById.get(topicId) : touched;
  }

  private static <T> T or(@Nullable T changed, T old) {
    return changed == null ? old : changed;
  }

  private static void require(boolean holds, String violation, MetadataRecord change) {
    if (!holds) {
      throw new MetadataReplayException(violation + " in " + change);
    }
  }
}
