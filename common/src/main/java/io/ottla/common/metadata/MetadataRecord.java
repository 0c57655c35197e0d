package io.ottla.common.metadata;

import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.security.Acl;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.User;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A single change to the cluster metadata. An entry of the metadata log is a list of records and is applied atomically.
 * Records describe only the change; epochs are derived when a record is applied and are not stored redundantly.
 *
 * <p>The names and order of the record components define the stored JSON format. Golden-file tests detect any change to
 * it.
 */
public sealed interface MetadataRecord {
  /** The maximum number of records in one metadata log entry. */
  int MAX_PER_ENTRY = 10_000;
  /** The maximum encoded size of one metadata log entry. */
  int MAX_ENTRY_BYTES = 4 * 1024 * 1024;

  /**
   * Registers or re-registers a broker process. The broker starts fenced, and its broker epoch is the index of the log
   * entry that contains this record.
   *
   * @param incarnationId a random id generated at each process start
   * @param directoryIds the ids of the broker's log directories
   * @param endpoints the broker's advertised listeners
   * @param features the feature levels that the broker supports, by feature name
   */
  record RegisterBroker(int brokerId, UUID incarnationId, List<UUID> directoryIds, List<Endpoint> endpoints,
      @Nullable String rack, SortedMap<String, FeatureRange> features) implements MetadataRecord {
    public RegisterBroker {
      directoryIds = List.copyOf(directoryIds);
      endpoints = List.copyOf(endpoints);
      features = Collections.unmodifiableSortedMap(new TreeMap<>(features));
    }
  }

  /** Removes a broker's registration permanently. {@code brokerEpoch} must match that registration. */
  record UnregisterBroker(int brokerId, long brokerEpoch) implements MetadataRecord {}

  /**
   * Fences or unfences a broker, starts its controlled shutdown, or replaces its list of log directories. A null field
   * is unchanged. {@code brokerEpoch} must match the broker's current registration.
   */
  record BrokerChange(int brokerId, long brokerEpoch, @Nullable Boolean fenced, @Nullable Boolean inControlledShutdown,
      @Nullable List<UUID> directoryIds) implements MetadataRecord {
    public BrokerChange {
      directoryIds = directoryIds == null ? null : List.copyOf(directoryIds);
    }

    public static BrokerChange fence(int brokerId, long brokerEpoch) {
      return new BrokerChange(brokerId, brokerEpoch, true, null, null);
    }

    public static BrokerChange unfence(int brokerId, long brokerEpoch) {
      return new BrokerChange(brokerId, brokerEpoch, false, null, null);
    }

    public static BrokerChange shuttingDown(int brokerId, long brokerEpoch) {
      return new BrokerChange(brokerId, brokerEpoch, null, true, null);
    }
  }

  /**
   * Creates a topic with a unique name and a random id that is never reused. Its partitions follow in the same entry.
   */
  record TopicRecord(UUID topicId, String name) implements MetadataRecord {}

  /** Deletes a topic with its partitions, settings, schema and queues. */
  record RemoveTopic(UUID topicId) implements MetadataRecord {}

  /**
   * Creates a partition with its complete state, including the epochs. Its number must be the topic's next unused one.
   * In a {@link QuorumRecovery}, the record can also replace a partition by a state that awaits reports and has higher
   * epochs.
   */
  record PartitionRecord(UUID topicId, int partition, PartitionState state) implements MetadataRecord {}

  /**
   * Changes a partition. A null field is unchanged; see {@link PartitionState} for the fields. Applying the record
   * always increments the partition epoch. It increments the leader epoch if and only if {@code leader} is present,
   * even if the value is the current leader or -1.
   *
   * @param lastKnownLeader the last leader before the ISR became empty, or -1 to clear the field
   * @param leader the new leader, or -1 for none
   */
  record PartitionChange(UUID topicId, int partition, @Nullable List<Integer> replicas, @Nullable List<Integer> isr,
      @Nullable List<Integer> elr, @Nullable Integer lastKnownLeader, @Nullable List<Integer> adding,
      @Nullable List<Integer> removing, @Nullable Integer leader, @Nullable LeaderRecoveryState leaderRecoveryState,
      @Nullable List<UUID> directories) implements MetadataRecord {
    public PartitionChange {
      replicas = replicas == null ? null : List.copyOf(replicas);
      isr = isr == null ? null : List.copyOf(isr);
      elr = elr == null ? null : List.copyOf(elr);
      adding = adding == null ? null : List.copyOf(adding);
      removing = removing == null ? null : List.copyOf(removing);
      directories = directories == null ? null : List.copyOf(directories);
    }

    /**
     * Returns the record that changes {@code before} into {@code after}. The leader field is set only if the leader
     * differs. The epochs of {@code after} are ignored, because they are derived when the record is applied.
     */
    public static PartitionChange between(UUID topicId, int partition, PartitionState before, PartitionState after) {
      return between(topicId, partition, before, after, before.leader() != after.leader());
    }

    /**
     * Returns the record that changes {@code before} into {@code after}, with the leader field set if
     * {@code newLeadership} is true. This lets the same broker start a new leader epoch, as in an unclean election.
     */
    public static PartitionChange between(UUID topicId, int partition, PartitionState before, PartitionState after,
        boolean newLeadership) {
      return new PartitionChange(topicId, partition, changed(before.replicas(), after.replicas()),
          changed(before.isr(), after.isr()), changed(before.elr(), after.elr()),
          changed(before.lastKnownLeader(), after.lastKnownLeader()), changed(before.adding(), after.adding()),
          changed(before.removing(), after.removing()), newLeadership ? Integer.valueOf(after.leader()) : null,
          changed(before.leaderRecoveryState(), after.leaderRecoveryState()),
          changed(before.directories(), after.directories()));
    }

    private static <T> @Nullable T changed(T before, T after) {
      return before.equals(after) ? null : after;
    }
  }

  /** Sets a cluster, broker, topic or group setting, or deletes the setting if {@code value} is null. */
  record ConfigRecord(ConfigResource resource, String key, @Nullable String value) implements MetadataRecord {}

  /**
   * Sets a topic's JSON Schema, or deletes the schema if {@code document} is null. A new document has the next version,
   * and a deletion keeps the version. A quorum recovery skips versions.
   */
  record SchemaRecord(UUID topicId, int schemaVersion, @Nullable String document) implements MetadataRecord {}

  /** Creates or replaces a queue or a subscription. */
  record QueueRecord(QueueDefinition queue) implements MetadataRecord {}

  /** @param topicId selects one of several queues with the name, or is null if there is only one */
  record RemoveQueue(String name, @Nullable UUID topicId) implements MetadataRecord {
    public RemoveQueue(String name) {
      this(name, null);
    }
  }

  /**
   * Allocates a block of producer ids to a broker, from the first unallocated id (inclusive) to {@code nextProducerId}
   * (exclusive). No id is ever allocated twice. {@code brokerEpoch} must match the broker's current registration.
   */
  record ProducerIds(int brokerId, long brokerEpoch, long nextProducerId) implements MetadataRecord {}

  /** Skips the producer ids of a restored cluster. */
  record NextProducerId(long nextProducerId) implements MetadataRecord {}

  /**
   * Raises the level of a feature; {@code name} must be {@link MetadataLevel#FEATURE}. Later entries may contain
   * records that older versions cannot read.
   */
  record FeatureLevel(String name, int level) implements MetadataRecord {}

  /** A change to the schema registry. */
  sealed interface RegistryRecord extends MetadataRecord {}

  /** Adds a schema with an unused id, and raises the next id above it. Its first version follows in the same entry. */
  record RegisteredSchemaRecord(int id, UUID guid, SchemaType schemaType, String text, List<SchemaReference> references,
      @Nullable String metadata) implements RegistryRecord {
    public RegisteredSchemaRecord {
      references = List.copyOf(references);
    }

    public static RegisteredSchemaRecord of(int id, UUID guid, SchemaContent content) {
      return new RegisteredSchemaRecord(id, guid, content.type(), content.text(), content.references(),
          content.metadata());
    }

    public SchemaContent content() {
      return new SchemaContent(schemaType, text, references, metadata);
    }

    /** Omits the text, which may be large. */
    @Override
    public String toString() {
      return "RegisteredSchemaRecord[id=" + id + ", " + content() + "]";
    }
  }

  /** Adds a live version to a subject, or makes a soft-deleted version with the same id live again. */
  record SubjectVersionRecord(String subject, int schemaVersion, int id) implements RegistryRecord {}

  /**
   * Soft-deletes live versions, or permanently deletes soft-deleted ones. A permanent deletion also removes the schemas
   * that no other version has, and removes the subject's settings with its last version.
   */
  record DeleteSubjectVersions(String subject, List<Integer> schemaVersions, boolean permanent)
      implements
        RegistryRecord {
    public DeleteSubjectVersions {
      schemaVersions = List.copyOf(schemaVersions);
    }
  }

  /** Replaces the config and the mode of a subject, or the global ones if the name is empty. Null means not set. */
  record RegistrySettingsRecord(String subject, @Nullable CompatibilityLevel compatibility, @Nullable Boolean normalize,
      @Nullable CompatibilityPolicy policy, @Nullable RegistryMode mode) implements RegistryRecord {
    public static RegistrySettingsRecord of(String subject, RegistryConfig config, @Nullable RegistryMode mode) {
      return new RegistrySettingsRecord(subject, config.compatibility(), config.normalize(), config.policy(), mode);
    }

    public RegistryConfig config() {
      return new RegistryConfig(compatibility, normalize, policy);
    }
  }

  /** Skips schema ids in a {@link QuorumRecovery} or a restore. */
  record NextSchemaId(long nextId) implements RegistryRecord {}

  /** A change to the state of the bucket. */
  sealed interface RemoteRecord extends MetadataRecord {
    /** Starts a topic's use of the bucket, or raises its generation and keeps its logs. See {@link RemoteTopic}. */
    record Topic(UUID topicId, RemoteTopic.Kind kind, long generation, long initialGeneration,
        List<RemoteOrigin> origins)
        implements
          RemoteRecord {
      public Topic {
        origins = List.copyOf(origins);
      }
    }

    /** Ends a topic's use of the bucket, and adds a pending deletion. The removal of a topic does so too. */
    record Disable(UUID topicId) implements RemoteRecord {}

    /** Replaces a partition's remote log. */
    record Log(UUID topicId, int partition, RemoteLog log) implements RemoteRecord {}

    /** Sets the copy that a restored partition must download, or ends the download if {@code copy} is null. */
    record Download(UUID topicId, int partition, @Nullable RemoteLog copy) implements RemoteRecord {}

    /** Adds or replaces a topic's pending deletion. */
    record Deletion(UUID topicId, long generation, List<RemoteOrigin> origins) implements RemoteRecord {
      public Deletion {
        origins = List.copyOf(origins);
      }
    }

    /** Removes a topic's pending deletion. */
    record FinishDeletion(UUID topicId) implements RemoteRecord {}

    /** Allows the deletion of the objects that another cluster has written. */
    record Adoption(String clusterId) implements RemoteRecord {}

    /** Records that the restore of another cluster has run to its end. */
    record CompleteRestore(String clusterId) implements RemoteRecord {}
  }

  /** A change to a mirror. */
  sealed interface MirrorRecord extends MetadataRecord {
    /** Creates or replaces a mirror. */
    record Put(Mirror mirror) implements MirrorRecord {}

    /** Removes a mirror with the states of its topics, which must all be promoted. */
    record Remove(String name) implements MirrorRecord {}

    /** Adds or replaces the state of a topic. The removal of a topic removes its state unless it is promoted. */
    record Topic(MirrorTopic topic) implements MirrorRecord {}
  }

  /** A change to users, API keys, ACLs or quotas. */
  sealed interface SecurityRecord extends MetadataRecord {}

  /** Creates or replaces a user. */
  record UserRecord(User user) implements SecurityRecord {}

  /** Removes a user with the user's API keys and SCRAM credentials. */
  record RemoveUser(String name) implements SecurityRecord {}

  record ApiKeyRecord(ApiKey key) implements SecurityRecord {}

  /** Removes an API key and its SCRAM credentials. */
  record RemoveApiKey(String id) implements SecurityRecord {}

  record AclRecord(Acl acl) implements SecurityRecord {}

  record RemoveAcl(Acl acl) implements SecurityRecord {}

  /** Sets a quota, or removes it if the value is null. */
  record QuotaRecord(QuotaEntity entity, String key, @Nullable Double value) implements SecurityRecord {}

  /**
   * Ends the console sessions that began before the metadata index {@code notBefore}.
   *
   * @param userKey the {@link io.ottla.common.security.EndedSessions#keyOf key} of the user, or null for all users
   */
  record EndSessions(@Nullable String userKey, long notBefore) implements SecurityRecord {}

  /** A change to SCRAM credentials. */
  sealed interface ScramRecord extends SecurityRecord {}

  /** Creates or replaces a SCRAM credential of an existing user or API key. */
  record ScramCredentialRecord(ScramCredential credential) implements ScramRecord {}

  /** Removes one of a user's own SCRAM credentials. An API key's credentials are removed only with the key. */
  record RemoveScramCredential(String user, ScramMechanism mechanism) implements ScramRecord {}

  /** Sets the cluster's random secret, once. Decoy credentials and the keys of console sessions depend on it. */
  record ScramSeed(String seed) implements ScramRecord {
    /** Omits the seed, because this text may be logged. */
    @Override
    public String toString() {
      return "ScramSeed";
    }
  }
}
