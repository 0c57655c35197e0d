package io.ottla.common.metadata.json;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.EndSessions;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.ProducerIds;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveScramCredential;
import io.ottla.common.metadata.MetadataRecord.RemoveTopic;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.MetadataRecord.ScramCredentialRecord;
import io.ottla.common.metadata.MetadataRecord.ScramSeed;
import io.ottla.common.metadata.MetadataRecord.TopicRecord;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.StrictMapper.Typed;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.security.Acl;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.User;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Maps each metadata record type to its stored type name and JSON fields. Stored objects are flat, so this class
 * defines a flattened counterpart for records with nested components.
 */
final class RecordJson {
  record Partition(UUID topicId, int partition, List<Integer> replicas, List<Integer> isr, List<Integer> elr,
      int lastKnownLeader, List<Integer> adding, List<Integer> removing, int leader,
      LeaderRecoveryState leaderRecoveryState, int leaderEpoch, int partitionEpoch, List<UUID> directories) {}

  record Config(ConfigResource.Type resourceType, String resourceName, String key, @Nullable String value) {}

  record Quota(@Nullable String user, @Nullable String clientId, @Nullable String ip, String key,
      @Nullable String value) {}

  private RecordJson() {
  }

  static Typed stored(MetadataRecord change) {
    return switch (change) {
      case RegisterBroker register -> new Typed("RegisterBroker", register);
      case UnregisterBroker unregister -> new Typed("UnregisterBroker", unregister);
      case BrokerChange broker -> new Typed("BrokerChange", broker);
      case TopicRecord topic -> new Typed("Topic", topic);
      case RemoveTopic remove -> new Typed("RemoveTopic", remove);
      case PartitionRecord(UUID topicId, int number, PartitionState state) -> new Typed("Partition",
          new Partition(topicId, number, state.replicas(), state.isr(), state.elr(), state.lastKnownLeader(),
              state.adding(), state.removing(), state.leader(), state.leaderRecoveryState(), state.leaderEpoch(),
              state.partitionEpoch(), state.directories()));
      case PartitionChange partition -> new Typed("PartitionChange", partition);
      case ConfigRecord config -> new Typed("Config",
          new Config(config.resource().type(), config.resource().name(), config.key(), config.value()));
      case SchemaRecord schema -> new Typed("Schema", schema);
      case MetadataRecord.QueueRecord(QueueDefinition queue) -> new Typed("Queue", queue);
      case MetadataRecord.RemoveQueue remove -> new Typed("RemoveQueue", remove);
      case ProducerIds ids -> new Typed("ProducerIds", ids);
      case FeatureLevel feature -> new Typed("FeatureLevel", feature);
      case UserRecord(User user) -> new Typed("User", user);
      case RemoveUser remove -> new Typed("RemoveUser", remove);
      case ApiKeyRecord(ApiKey key) -> new Typed("ApiKey", key);
      case RemoveApiKey remove -> new Typed("RemoveApiKey", remove);
      case AclRecord(Acl acl) -> new Typed("Acl", acl);
      case RemoveAcl(Acl acl) -> new Typed("RemoveAcl", acl);
      case QuotaRecord(QuotaEntity entity, String key, Double value) -> new Typed("Quota",
          new Quota(entity.user(), entity.clientId(), entity.ip(), key, value == null ? null : value.toString()));
      case ScramCredentialRecord(ScramCredential credential) -> new Typed("ScramCredential", credential);
      case RemoveScramCredential remove -> new Typed("RemoveScramCredential", remove);
      case ScramSeed seed -> new Typed("ScramSeed", seed);
      case EndSessions end -> new Typed("EndSessions", end);
      case MetadataRecord.RegisteredSchemaRecord schema -> new Typed("RegisteredSchema", schema);
      case MetadataRecord.SubjectVersionRecord version -> new Typed("SubjectVersion", version);
      case MetadataRecord.DeleteSubjectVersions delete -> new Typed("DeleteSubjectVersions", delete);
      case MetadataRecord.RegistrySettingsRecord settings -> new Typed("RegistrySettings", settings);
      case MetadataRecord.NextSchemaId next -> new Typed("NextSchemaId", next);
      case MetadataRecord.NextProducerId next -> new Typed("NextProducerId", next);
      case RemoteRecord.Topic part -> new Typed("RemoteTopic", part);
      case RemoteRecord.Disable part -> new Typed("RemoveRemoteTopic", part);
      case RemoteRecord.Log part -> new Typed("RemoteLog", part);
      case RemoteRecord.Download part -> new Typed("RemoteDownload", part);
      case RemoteRecord.Deletion part -> new Typed("RemoteDeletion", part);
      case RemoteRecord.FinishDeletion part -> new Typed("RemoveRemoteDeletion", part);
      case RemoteRecord.Adoption part -> new Typed("AdoptCluster", part);
      case RemoteRecord.CompleteRestore part -> new Typed("CompleteRestore", part);
      case MirrorRecord.Put(Mirror mirror) -> new Typed("Mirror", mirror);
      case MirrorRecord.Remove remove -> new Typed("RemoveMirror", remove);
      case MirrorRecord.Topic(MirrorTopic topic) -> new Typed("MirrorTopic", topic);
    };
  }

  static MetadataRecord read(String type, TypedReader in) {
    return switch (type) {
      case "RegisterBroker" -> in.fields(RegisterBroker.class);
      case "UnregisterBroker" -> in.fields(UnregisterBroker.class);
      case "BrokerChange" -> in.fields(BrokerChange.class);
      case "Topic" -> in.fields(TopicRecord.class);
      case "RemoveTopic" -> in.fields(RemoveTopic.class);
      case "Partition" -> partition(in.fields(Partition.class), in);
      case "PartitionChange" -> interned(in.fields(PartitionChange.class), in);
      case "Config" -> config(in.fields(Config.class));
      case "Schema" -> in.fields(SchemaRecord.class);
      case "Queue" -> new MetadataRecord.QueueRecord(in.fields(QueueDefinition.class));
      case "RemoveQueue" -> in.fields(MetadataRecord.RemoveQueue.class);
      case "ProducerIds" -> in.fields(ProducerIds.class);
      case "FeatureLevel" -> requireSupportedLevel(in.fields(FeatureLevel.class));
      case "User" -> new UserRecord(in.fields(User.class));
      case "RemoveUser" -> in.fields(RemoveUser.class);
      case "ApiKey" -> new ApiKeyRecord(in.fields(ApiKey.class));
      case "RemoveApiKey" -> in.fields(RemoveApiKey.class);
      case "Acl" -> new AclRecord(in.fields(Acl.class));
      case "RemoveAcl" -> new RemoveAcl(in.fields(Acl.class));
      case "Quota" -> quota(in.fields(Quota.class));
      case "ScramCredential" -> new ScramCredentialRecord(in.fields(ScramCredential.class));
      case "RemoveScramCredential" -> in.fields(RemoveScramCredential.class);
      case "ScramSeed" -> in.fields(ScramSeed.class);
      case "EndSessions" -> in.fields(EndSessions.class);
      case "RegisteredSchema" -> in.fields(MetadataRecord.RegisteredSchemaRecord.class);
      case "SubjectVersion" -> in.fields(MetadataRecord.SubjectVersionRecord.class);
      case "DeleteSubjectVersions" -> in.fields(MetadataRecord.DeleteSubjectVersions.class);
      case "RegistrySettings" -> in.fields(MetadataRecord.RegistrySettingsRecord.class);
      case "NextSchemaId" -> in.fields(MetadataRecord.NextSchemaId.class);
      case "NextProducerId" -> in.fields(MetadataRecord.NextProducerId.class);
      case "RemoteTopic" -> in.fields(RemoteRecord.Topic.class);
      case "RemoveRemoteTopic" -> in.fields(RemoteRecord.Disable.class);
      case "RemoteLog" -> in.fields(RemoteRecord.Log.class);
      case "RemoteDownload" -> in.fields(RemoteRecord.Download.class);
      case "RemoteDeletion" -> in.fields(RemoteRecord.Deletion.class);
      case "RemoveRemoteDeletion" -> in.fields(RemoteRecord.FinishDeletion.class);
      case "AdoptCluster" -> in.fields(RemoteRecord.Adoption.class);
      case "CompleteRestore" -> in.fields(RemoteRecord.CompleteRestore.class);
      case "Mirror" -> new MirrorRecord.Put(in.fields(Mirror.class));
      case "RemoveMirror" -> in.fields(MirrorRecord.Remove.class);
      case "MirrorTopic" -> new MirrorRecord.Topic(in.fields(MirrorTopic.class));
      default -> throw new MetadataReplayException("unknown type " + type);
    };
  }

  private static PartitionRecord partition(Partition stored, TypedReader in) {
    return new PartitionRecord(in.intern(stored.topicId), stored.partition,
        in.state(new PartitionState(stored.replicas, stored.isr, stored.elr, stored.lastKnownLeader, stored.adding,
            stored.removing, stored.leader, stored.leaderRecoveryState, stored.leaderEpoch, stored.partitionEpoch,
            stored.directories)));
  }

  private static PartitionChange interned(PartitionChange change, TypedReader in) {
    return new PartitionChange(in.intern(change.topicId()), change.partition(), in.optionalList(change.replicas()),
        in.optionalList(change.isr()), in.optionalList(change.elr()), change.lastKnownLeader(),
        in.optionalList(change.adding()), in.optionalList(change.removing()), change.leader(),
        change.leaderRecoveryState(), in.optionalList(change.directories()));
  }

  private static ConfigRecord config(Config stored) {
    return new ConfigRecord(new ConfigResource(stored.resourceType, stored.resourceName), stored.key, stored.value);
  }

  /** Checks the metadata level while parsing, because later records may have types that this build cannot parse. */
  private static FeatureLevel requireSupportedLevel(FeatureLevel feature) {
    return new FeatureLevel(feature.name(), MetadataLevel.requireSupported(feature.level()));
  }

  private static QuotaRecord quota(Quota stored) {
    return new QuotaRecord(new QuotaEntity(stored.user, stored.clientId, stored.ip), stored.key,
        stored.value == null ? null : Double.valueOf(stored.value));
  }
}
