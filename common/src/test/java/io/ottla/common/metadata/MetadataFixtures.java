package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.TopicRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.User;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Small images and records for the tests of this package. */
public final class MetadataFixtures {
  public static final UUID TOPIC = new UUID(7, 1);

  private MetadataFixtures() {
  }

  public static RegisterBroker register(int brokerId) {
    return new RegisterBroker(brokerId, new UUID(1, brokerId), List.of(new UUID(2, brokerId)),
        List.of(new Endpoint(Endpoint.INTERNAL, "host" + brokerId, 19_000 + brokerId)),
        brokerId % 2 == 0 ? "even" : null,
        new TreeMap<>());
  }

  public static PartitionRecord partition(UUID topicId, int number, List<Integer> replicas) {
    List<UUID> directories = replicas.stream().map(id -> new UUID(2, id)).toList();
    return new PartitionRecord(topicId, number, PartitionState.created(replicas, replicas, directories));
  }

  /** Brokers 1 to 3, unfenced, at indexes 1 to 3; topic "orders" with two partitions on all of them at index 4. */
  public static MetadataImage threeBrokersOneTopic() {
    MetadataImage image = MetadataImage.EMPTY;
    for (int id = 1; id <= 3; id++) {
      image = MetadataDelta.apply(image, id, 1, List.of(register(id), BrokerChange.unfence(id, id)));
    }
    return MetadataDelta.apply(image, 4, 1, List.of(new TopicRecord(TOPIC, "orders"),
        partition(TOPIC, 0, List.of(1, 2, 3)), partition(TOPIC, 1, List.of(2, 3, 1))));
  }

  public static MetadataImage next(MetadataImage image, MetadataRecord... records) {
    return MetadataDelta.apply(image, image.index() + 1, image.term(), List.of(records));
  }

  public static PartitionChange isr(int partition, List<Integer> isr, @Nullable Integer leader) {
    return new PartitionChange(TOPIC, partition, null, isr, null, null, null, null, leader, null, null);
  }

  public static PartitionState state(MetadataImage image, int partition) {
    return image.partition(TOPIC, partition).orElseThrow();
  }

  public static List<MetadataRecord> oneOfEach() {
    List<MetadataRecord> records = new ArrayList<>();
    TreeMap<String, FeatureRange> features = new TreeMap<>();
    features.put("metadata.version", new FeatureRange(1, 3));
    records.add(new RegisterBroker(4, new UUID(-5, 9), List.of(new UUID(3, 3), new UUID(4, 4)),
        List.of(new Endpoint(Endpoint.CLIENT, "h", 8081)), "rack-a", features));
    records.add(register(1));
    records.add(new MetadataRecord.UnregisterBroker(4, Long.MAX_VALUE));
    records.add(BrokerChange.fence(4, 1L << 60));
    records.add(new BrokerChange(4, 8, null, true, List.of(new UUID(9, 9))));
    records.add(new TopicRecord(TOPIC, "orders"));
    records.add(new MetadataRecord.RemoveTopic(TOPIC));
    records.add(partition(TOPIC, 0, List.of(1, 2, 3)));
    records.add(isr(0, List.of(1), null));
    records.add(new PartitionChange(TOPIC, 1, List.of(1, 2), List.of(), List.of(1), 2, List.of(2), List.of(1), -1,
        LeaderRecoveryState.RECOVERING, List.of(new UUID(0, 1), new UUID(0, 2))));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "retention.ms", "1000"));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "durability", null));
    records.add(new MetadataRecord.ProducerIds(4, 8, Long.MAX_VALUE));
    records.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, 2));
    records.addAll(oneOfEachOfSecurity());
    records.addAll(oneOfEachOfScram());
    records.add(new MetadataRecord.SchemaRecord(new UUID(7, 1), 3, "{\"title\": \"ä\"}"));
    records.add(new MetadataRecord.SchemaRecord(new UUID(7, 1), 3, null));
    QueueDefinition queue = new QueueDefinition("jobs", new UUID(5, 5), 1, TOPIC, 1_700_000_000_000L, "latest", 2,
        List.of(0L, 1L << 40), new QueueSettings(30_000, 5, List.of(0L), "dead", 2000), null);
    records.add(new MetadataRecord.QueueRecord(queue));
    records.add(new MetadataRecord.QueueRecord(queue.with(new QueueSettings(20_000, 3, List.of(100L, 5_000L), null, 10),
        new Webhook("https://example.com/hook", 15_000, Webhook.State.PAUSED, "whsec_new", "whsec_old", 7))));
    records.add(new MetadataRecord.RemoveQueue("jobs"));
    records.add(new MetadataRecord.EndSessions("aGFzaA==", 12));
    records.add(new MetadataRecord.EndSessions(null, 7));
    records.add(new MetadataRecord.QueueRecord(queue
        .ownedBy(new QueueOwner("User:amy", List.of("Group:b", "Group:a"), "10.0.0.1", QueueOwner.Account.DELETED))));
    records.add(new MetadataRecord.QueueRecord(queue.signingWith(new DeadLetterSecret("0123abcd", "4567cdef", true))));
    records.add(new MetadataRecord.QueueRecord(queue.with(queue.settings(),
        new Webhook("https://example.com/hook", 15_000, Webhook.State.ACTIVE, "whsec_new", null, 0, 2L, null))));
    records.add(new MetadataRecord.QueueRecord(queue.with(queue.settings(),
        new Webhook("https://example.com/hook", 15_000, Webhook.State.ACTIVE, "whsec_new", null, 0).decoding(false))));
    records.add(new MetadataRecord.QueueRecord(queue.replayingFrom(List.of(4L, 5L)).repositioning(List.of(6L))));
    records.add(new MetadataRecord.QueueRecord(
        queue.with(queue.settings().withOrdering(true).withFilter("key = a"), null).pausing(true)));
    records.add(new MetadataRecord.QueueRecord(queue.with(queue.settings(),
        new Webhook("https://example.com/hook", 15_000, Webhook.State.ACTIVE, "whsec_new", null, 0).limitedTo(50)
            .sending(List.of(new Webhook.Header("Authorization", "Bearer t"))))));
    records.add(new MetadataRecord.QueueRecord(queue.with(queue.settings(),
        new Webhook("https://example.com/hook", 15_000, Webhook.State.PAUSED, "whsec_new", null, 0)
            .sending(List.of(new Webhook.Header("Authorization", null))))));
    records.addAll(oneOfEachOfRegistry());
    records.add(new AclRecord(new Acl(ResourceType.SUBJECT, "shop/", PatternType.PREFIXED, "User:amy", Acl.ANY,
        AclOperation.WRITE, Permission.ALLOW)));
    records.add(new MetadataRecord.QueueRecord(queue.forShareGroup()));
    records.add(new MetadataRecord.QueueRecord(queue.forShareGroup().holdingRetention(false)));
    records.add(new MetadataRecord.RemoveQueue("jobs", TOPIC));
    records.add(new MetadataRecord.ConfigRecord(ConfigResource.group("jobs"), ShareGroupConfigs.OWNER,
        new QueueOwner("User:a b", List.of("Group:a"), "10.0.0.1", QueueOwner.Account.USER).text()));
    records.addAll(List.of(
        new RemoteRecord.Topic(TOPIC, RemoteTopic.Kind.TIERED, 9, 8, List.of(new RemoteOrigin("old", TOPIC))),
        new RemoteRecord.Log(TOPIC, 1, new RemoteLog(9, "c/t/1/manifest.json", 5, 70, 2, 4_096)),
        new RemoteRecord.Download(TOPIC, 1, new RemoteLog(3, "old/t/1/copy/manifest.json", 0, 7, 1, 512)),
        new RemoteRecord.Disable(TOPIC), new RemoteRecord.Deletion(TOPIC, 9, List.of(new RemoteOrigin("old", TOPIC))),
        new RemoteRecord.FinishDeletion(TOPIC), new RemoteRecord.Adoption("old"),
        new MetadataRecord.NextProducerId(7_000),
        new RemoteRecord.Topic(TOPIC, RemoteTopic.Kind.COPY, 9, 9, List.of()),
        new RemoteRecord.Log(TOPIC, 0, RemoteLog.none(9)), new RemoteRecord.Download(TOPIC, 1, null),
        new RemoteRecord.CompleteRestore("old")));
    records.addAll(List.of(
        new MetadataRecord.MirrorRecord.Put(
            new Mirror("m", "old", "c1", List.of("a*"), List.of("ab"), List.of("*"), List.of("g"), true)),
        new MetadataRecord.MirrorRecord.Topic(new MirrorTopic("m", "orders", TOPIC, TOPIC, MirrorTopic.State.FAILED,
            MirrorTopic.Failure.DIVERGED, 9, true, List.of(), List.of())),
        new MetadataRecord.MirrorRecord.Topic(new MirrorTopic("m", "orders", TOPIC, null, MirrorTopic.State.PROMOTED,
            null, 9, false, List.of(3, 4), List.of(70L, 0L))),
        new MetadataRecord.MirrorRecord.Remove("m")));
    return records;
  }

  /** The records apply in this order to an empty registry. */
  public static List<MetadataRecord> oneOfEachOfRegistry() {
    return List.of(
        new MetadataRecord.RegisteredSchemaRecord(1, new UUID(6, 1), SchemaType.PROTOBUF, "message Ä {}\n", List.of(),
            null),
        new MetadataRecord.SubjectVersionRecord("shop/a.proto", 1, 1),
        new MetadataRecord.RegisteredSchemaRecord(7, new UUID(6, 7), SchemaType.JSON, "true",
            List.of(new SchemaReference("a", "shop/a.proto", 1)), "{ }"),
        new MetadataRecord.SubjectVersionRecord("orders-value", 3, 7),
        new MetadataRecord.SubjectVersionRecord("orders-value", 4, 1),
        new MetadataRecord.DeleteSubjectVersions("orders-value", List.of(4), false),
        new MetadataRecord.RegistrySettingsRecord("orders-value", CompatibilityLevel.FULL_TRANSITIVE, true,
            CompatibilityPolicy.LENIENT, RegistryMode.IMPORT),
        new MetadataRecord.RegistrySettingsRecord("", null, null, null, RegistryMode.READONLY),
        new MetadataRecord.NextSchemaId(1_000_008));
  }

  /** The credentials belong to the user and the API key of {@link #oneOfEachOfSecurity}. */
  public static List<MetadataRecord.SecurityRecord> oneOfEachOfScram() {
    return List.of(new MetadataRecord.ScramSeed("5eed"),
        new MetadataRecord.ScramCredentialRecord(
            new ScramCredential("älice", null, ScramMechanism.SCRAM_SHA_256, "c2FsdA==", 4096, "c3RvcmVk", "c2VydmVy")),
        new MetadataRecord.ScramCredentialRecord(
            new ScramCredential("älice", "k1", ScramMechanism.SCRAM_SHA_512, "c2FsdA==", 8192, "c3RvcmVk", "c2VydmVy")),
        new MetadataRecord.RemoveScramCredential("älice", ScramMechanism.SCRAM_SHA_256));
  }

  public static List<MetadataRecord.SecurityRecord> oneOfEachOfSecurity() {
    Acl acl = new Acl(ResourceType.TOPIC, "a-", PatternType.PREFIXED, "User:älice", Acl.ANY, AclOperation.WRITE,
        Permission.ALLOW);
    return List.of(new UserRecord(new User("älice", "pbkdf2-sha256$1$c2FsdA==$aGFzaA==", true)),
        new ApiKeyRecord(new ApiKey("k1", "älice", "aGFzaA==", "for the \"shop\"", 1_700_000_000_000L, ApiKey.NEVER)),
        new AclRecord(acl), new QuotaRecord(new QuotaEntity("älice", "app", null), "producer_byte_rate", 1e6),
        new QuotaRecord(new QuotaEntity(null, null, "10.0.0.1"), "request_rate", null), new RemoveApiKey("k1"),
        new RemoveAcl(acl), new RemoveUser("älice"));
  }
}
