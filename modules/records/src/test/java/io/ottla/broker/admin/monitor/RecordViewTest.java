package io.ottla.broker.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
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
import io.ottla.common.wire.WireJson;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordViewTest {
  private static final String SECRET = "c2VjcmV0";
  private static final UUID TOPIC = new UUID(7, 7);
  private static final UUID DELETED = new UUID(8, 8);
  private static final Acl ACL =
      new Acl(ResourceType.TOPIC, "t", PatternType.LITERAL, "User:zoe", Acl.ANY, AclOperation.READ, Permission.ALLOW);
  private static final MetadataRecord QUEUE =
      new MetadataRecord.QueueRecord(new QueueDefinition("q", new UUID(9, 9), 1, TOPIC, 0,
          "earliest", 0, List.of(), new QueueSettings(1_000, 5, List.of(), null, 1),
          new Webhook("https://example.com/?token=" + SECRET, 1_000, Webhook.State.ACTIVE, SECRET, SECRET, 0)));

  /** One record of each type. Every field that must stay hidden contains {@link #SECRET}. */
  private static final List<MetadataRecord> ALL = List.of(
      new MetadataRecord.RegisterBroker(1, TOPIC, List.of(), List.of(new Endpoint("CLIENT", "b1", 1)), null,
          new TreeMap<>()),
      new MetadataRecord.UnregisterBroker(1, 1), MetadataRecord.BrokerChange.fence(1, 1),
      new MetadataRecord.TopicRecord(TOPIC, "t"),
      new MetadataRecord.PartitionRecord(TOPIC, 0, PartitionState.created(List.of(1), List.of(1), List.of(TOPIC))),
      new MetadataRecord.PartitionChange(TOPIC, 0, null, List.of(), null, null, null, null, -1, null, null),
      new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), "retention.ms", "1"),
      new MetadataRecord.SchemaRecord(TOPIC, 1, SECRET), QUEUE, new MetadataRecord.RemoveQueue("q"),
      new MetadataRecord.RemoveTopic(TOPIC), new MetadataRecord.ProducerIds(1, 1, 1_000),
      new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
      new MetadataRecord.UserRecord(new User("u", SECRET, true)),
      new MetadataRecord.RemoveUser("u"),
      new MetadataRecord.ApiKeyRecord(new ApiKey("k", "u", SECRET, SECRET, 0, ApiKey.NEVER)),
      new MetadataRecord.RemoveApiKey("k"), new MetadataRecord.AclRecord(ACL), new MetadataRecord.RemoveAcl(ACL),
      new MetadataRecord.QuotaRecord(new QuotaEntity("u", null, null), "request_rate", 5.0),
      new MetadataRecord.ScramCredentialRecord(
          new ScramCredential("u", "k", ScramMechanism.SCRAM_SHA_256, SECRET, 4_096, SECRET, SECRET)),
      new MetadataRecord.RemoveScramCredential("u", ScramMechanism.SCRAM_SHA_256),
      new MetadataRecord.ScramSeed(SECRET), new MetadataRecord.EndSessions(SECRET, 1),
      new MetadataRecord.RegisteredSchemaRecord(1, TOPIC, SchemaType.AVRO, SECRET,
          List.of(new SchemaReference(SECRET, SECRET, 1)), SECRET),
      new MetadataRecord.SubjectVersionRecord("s", 1, 1),
      new MetadataRecord.DeleteSubjectVersions("s", List.of(1), false),
      new MetadataRecord.RegistrySettingsRecord("s", null, true, null, null), new MetadataRecord.NextSchemaId(2),
      new RemoteRecord.Topic(TOPIC, RemoteTopic.Kind.TIERED, 9, 8, List.of(new RemoteOrigin("old", TOPIC))),
      new RemoteRecord.Log(TOPIC, 1, new RemoteLog(9, "c/t/1/manifest.json", 5, 70, 2, 4_096)),
      new RemoteRecord.Download(TOPIC, 1, new RemoteLog(3, "old/t/1/copy/manifest.json", 0, 7, 1, 512)),
      new RemoteRecord.Disable(TOPIC), new RemoteRecord.Deletion(TOPIC, 9, List.of(new RemoteOrigin("old", TOPIC))),
      new RemoteRecord.FinishDeletion(TOPIC), new RemoteRecord.Adoption("old"),
      new RemoteRecord.CompleteRestore("old"),
      new MetadataRecord.NextProducerId(7_000),
      new MetadataRecord.MirrorRecord.Put(
          new Mirror("m", "old", "c1", List.of("t"), List.of(), List.of("*"), List.of(), false)),
      new MetadataRecord.MirrorRecord.Topic(MirrorTopic.started("m", "t", TOPIC, null, 0)),
      new MetadataRecord.MirrorRecord.Remove("m"));

  private static List<Map<String, @Nullable Object>> shown(List<MetadataRecord> records,
      RecordView.Permissions permissions) {
    return new RecordView(MetadataImage.EMPTY, permissions).of(records);
  }

  private static List<String> types(List<MetadataRecord> records, RecordView.Permissions permissions) {
    return shown(records, permissions).stream().map(fields -> String.valueOf(fields.get("type"))).toList();
  }

  private static Stream<Class<?>> recordTypes(Class<?> type) {
    return type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()).flatMap(RecordViewTest::recordTypes)
        : Stream.of(type);
  }

  @Test
  void noRecordRevealsASecret() throws Exception {
    assertThat(ALL.stream().<Class<?>>map(Object::getClass))
        .containsExactlyInAnyOrderElementsOf(recordTypes(MetadataRecord.class).toList());
    assertThat(types(ALL, (_, _, _) -> true))
        .isEqualTo(WireJson.mapper().readTree(MetadataJson.encode(ALL)).findValuesAsString("type"));
    assertThat(WireJson.mapper().writeValueAsString(shown(ALL, (_, _, _) -> true))).doesNotContain(SECRET);
  }

  @Test
  void aChangeShowsOnlyTheFieldsThatItSets() {
    assertThat(shown(ALL, (_, _, _) -> true).get(5).toString())
        .isEqualTo("{type=PartitionChange, topic=t, topic_id=" + TOPIC + ", partition=0, leader=null, isr=[]}");
  }

  @Test
  void topicsQueuesAndSettingsNeedTheirOwnPermissions() {
    assertThat(types(ALL, (_, type, _) -> type != ResourceType.TOPIC)).contains("RemoveQueue", "User")
        .doesNotContain("Topic", "Partition", "PartitionChange", "Config", "Schema", "Queue", "RemoveTopic",
            "RemoteLog");
    assertThat(types(ALL, (_, type, _) -> type != ResourceType.GROUP)).doesNotContain("Queue", "RemoveQueue");
    assertThat(types(ALL, (_, type, _) -> type != ResourceType.SUBJECT))
        .doesNotContain("SubjectVersion", "DeleteSubjectVersions", "RegistrySettings");
    assertThat(types(ALL, (operation, _, _) -> operation == AclOperation.DESCRIBE)).contains("Topic")
        .doesNotContain("Config");
    List<MetadataRecord> cluster =
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "num.partitions", "3"));
    assertThat(types(cluster, (operation, _, _) -> operation == AclOperation.DESCRIBE)).isEmpty();
    assertThat(types(cluster, (_, type, _) -> type == ResourceType.CLUSTER)).containsExactly("Config");
    List<MetadataRecord> group =
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.group("g"), "consumer.session.timeout.ms", "50000"));
    assertThat(types(group, (_, type, _) -> type != ResourceType.GROUP)).isEmpty();
    assertThat(types(group, (_, type, _) -> type == ResourceType.GROUP)).containsExactly("Config");
  }

  @Test
  void aTopicWithAnUnknownNameNeedsAPermissionOnAllTopics() {
    List<MetadataRecord> removal = List.of(new MetadataRecord.RemoveTopic(DELETED));
    assertThat(types(removal, (_, _, name) -> name.equals("t"))).isEmpty();
    assertThat(types(removal, (_, _, name) -> name.equals(Acl.ANY))).containsExactly("RemoveTopic");
  }
}
