package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.ShareMember.deliveries;
import static io.ottla.cluster.kafka.clients.TestShareGroup.EXPLICIT;
import static io.ottla.cluster.kafka.clients.TestShareGroup.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.Fixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Kafka's share consumer, its Admin client and its tools work unchanged. The tests also pass against Apache Kafka. */
@Tag(Fixture.TAG)
@Tag("queues")
class ShareConsumerIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SECURED);

  private static final String LOCK = "share.record.lock.duration.ms";

  @AutoClose
  private final Observer cluster = new Observer(TARGET.bootstrapServers());
  @AutoClose
  private final TestShareGroup group = new TestShareGroup(cluster, "share");

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void kafkasToolsConsumeAndAdministerAShareGroup(@TempDir Path directory) throws Exception {
    ToolsScenario.runWithShareGroups(cluster, directory);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aPollOrACommitAcknowledgesThePreviousRecordsImplicitly() throws Exception {
    group.create(3, Map.of());
    long time = System.currentTimeMillis();
    group.produce(Map.of(), IntStream.range(0, 30).mapToObj(n -> new ProducerRecord<>(group.topic, n % 3, time + n,
        "k" + n, "" + n, List.of(new RecordHeader("h", ("h" + n).getBytes(UTF_8))))).toList());
    ShareMember member = group.join(Map.of());

    assertThat(member.receive(30)).hasSize(30).allSatisfy(record -> {
      int n = record.partition() + 3 * (int) record.offset();
      assertThat(List.of(record.key(), record.value(), new String(record.headers().lastHeader("h").value(), UTF_8),
          record.timestamp())).containsExactly("k" + n, "" + n, "h" + n, time + n);
    }).extracting(ConsumerRecord::value).doesNotHaveDuplicates();
    // The client sends a broker's acknowledgements with its next fetch there, which can need more than one poll.
    List<ConsumerRecord<String, String>> redelivered = new ArrayList<>();
    soon().untilAsserted(() -> {
      redelivered.addAll(member.poll());
      group.assertLag(0);
    });
    assertThat(redelivered).isEmpty();
    group.produce("last");
    assertThat(deliveries(member.next())).containsExactly("last#1");
    group.awaitLag(1);
    assertThat(member.commit()).isEmpty();
    group.awaitLag(0);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aNewGroupStartsAtTheEndOfTheTopic() throws Exception {
    cluster.create(group.topic, 1);
    group.produce("old");
    ShareMember member = group.join(Map.of());

    // No request shows when the broker has chosen the start.
    List<ConsumerRecord<String, String>> received = new ArrayList<>();
    soon().until(() -> {
      group.produce("new");
      return received.addAll(member.poll());
    });
    assertThat(deliveries(received)).containsOnly("new#1");
    assertThat(member.consumer().acquisitionLockTimeoutMs()).hasValue(30_000);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void onlyAReleasedRecordIsDeliveredAgain() throws Exception {
    group.create(1, Map.of());
    group.produce("accepted", "released", "rejected");
    ShareMember member = group.join(EXPLICIT);

    var records = member.next();
    assertThat(deliveries(records)).containsExactly("accepted#1", "released#1", "rejected#1");
    member.consumer().acknowledge(records.get(0), ACCEPT);
    member.consumer().acknowledge(records.get(1), RELEASE);
    member.consumer().acknowledge(records.get(2), REJECT);
    records = member.next();
    assertThat(deliveries(records)).containsExactly("released#2");
    group.awaitLag(1);
    member.settle(records, ACCEPT);
    group.awaitLag(0);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRecordIsNotDeliveredBeyondTheLimit() throws Exception {
    group.create(1, Map.of("share.delivery.count.limit", "2"));
    group.produce("poison");
    ShareMember member = group.join(EXPLICIT);

    for (String expected : List.of("poison#1", "poison#2")) {
      var records = member.next();
      assertThat(deliveries(records)).containsExactly(expected);
      member.settle(records, RELEASE);
    }
    group.produce("next");
    assertThat(deliveries(member.next())).containsExactly("next#1");
    group.awaitLag(1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void anExpiredLockPassesToAnotherMember() throws Exception {
    group.create(1, Map.of(LOCK, "1000"));
    group.produce("slow");
    ShareMember first = group.join(EXPLICIT);
    var expired = first.next();
    group.configure(Map.of(LOCK, "60000"));

    ShareMember second = group.join(EXPLICIT);
    var records = second.next();
    assertThat(deliveries(records)).containsExactly("slow#2");
    first.consumer().acknowledge(expired.getFirst(), ACCEPT);
    assertThat(first.commit()).singleElement().isInstanceOf(InvalidRecordStateException.class);
    group.awaitLag(1);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRenewedLockOutlastsItsDuration() throws Exception {
    Duration lock = Duration.ofSeconds(4);
    group.create(1, Map.of(LOCK, "" + lock.toMillis()));
    group.produce("long");
    ShareMember member = group.join(EXPLICIT);
    var records = member.next();
    long end = System.nanoTime() + lock.plusSeconds(1).toNanos();

    while (System.nanoTime() < end) {
      member.settle(records, RENEW);
      Thread.sleep(200);
      records = member.next();
      assertThat(deliveries(records)).containsExactly("long#1");
    }
    member.settle(records, ACCEPT);
    group.awaitLag(0);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRecordLimitSplitsABatchAmongMembers() throws Exception {
    group.create(1, Map.of());
    group.produce("a", "b", "c", "d", "e", "f");
    Map<String, ?> limited = Map.of("share.acquire.mode", "record_limit", "max.poll.records", 2);

    assertThat(deliveries(group.join(limited).next())).containsExactly("a#1", "b#1");
    // The first member may have fetched its next records already.
    assertThat(deliveries(group.join(limited).next())).isIn(List.of("c#1", "d#1"), List.of("e#1", "f#1"));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void theDefaultAcquireModeDeliversWholeBatches() throws Exception {
    group.create(1, Map.of());
    group.produce("a", "b", "c");
    group.produce("d", "e", "f");
    ShareMember member = group.join(Map.of("max.poll.records", 2));

    assertThat(deliveries(member.next())).containsExactly("a#1", "b#1", "c#1");
    assertThat(deliveries(member.next())).containsExactly("d#1", "e#1", "f#1");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aGroupWithAnyIdReadsSeveralTopics() throws Exception {
    try (var odd = new TestShareGroup(cluster, "orders / Zürich")) {
      odd.create(1, Map.of());
      cluster.create(group.topic, 2);
      odd.produce("first");
      group.produce("second");
      ShareMember member = odd.join(Map.of(), List.of(odd.topic, group.topic));

      assertThat(member.receive(2)).map(record -> record.topic() + " " + record.value())
          .containsExactlyInAnyOrder(odd.topic + " first", group.topic + " second");
      assertThat(member.commit()).isEmpty();
      assertThat(odd.describe().members()).singleElement().satisfies(one -> assertThat(
          one.assignment().topicPartitions()).containsExactlyInAnyOrder(new TopicPartition(odd.topic, 0),
              new TopicPartition(group.topic, 0), new TopicPartition(group.topic, 1)));
      member.close();

      odd.awaitEmpty();
      cluster.admin().deleteShareGroupOffsets(odd.id, Set.of(group.topic)).all().get();
      soon()
          .untilAsserted(() -> assertThat(odd.offsets()).containsOnlyKeys(new TopicPartition(odd.topic, 0)));
      odd.awaitLag(0);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void closingSendsTheAcknowledgementsAndReleasesTheOtherRecords() throws Exception {
    group.create(1, Map.of());
    group.produce("done", "open");
    ShareMember first = group.join(EXPLICIT);
    first.consumer().acknowledge(first.next().getFirst(), ACCEPT);
    first.close();

    assertThat(deliveries(group.join(Map.of()).next())).containsExactly("open#2");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aMemberReadsPartsOfCompressedBatches() throws Exception {
    group.create(1, Map.of());
    List<String> values = new ArrayList<>();
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
      List<String> batch = IntStream.range(0, 5).mapToObj(n -> (codec + n).repeat(50)).toList();
      group.produce(Map.of("compression.type", codec),
          batch.stream().map(value -> new ProducerRecord<String, String>(group.topic, value)).toList());
      values.addAll(batch);
    }

    assertThat(group.join(Map.of("share.acquire.mode", "record_limit", "max.poll.records", 3)).receive(20))
        .map(ConsumerRecord::value).isEqualTo(values);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aMemberReceivesOnlyCommittedRecords() throws Exception {
    group.create(1, Map.of("share.isolation.level", "read_committed"));
    group.produce("plain");
    ShareMember member = group.join(Map.of());
    try (var producer = cluster.transactionalProducer(group.id, 60_000)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(group.topic, "aborted")).get();
      assertThat(deliveries(member.next())).containsExactly("plain#1");
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(group.topic, "committed")).get();
      assertThat(member.poll()).isEmpty();
      producer.commitTransaction();
    }
    assertThat(deliveries(member.next())).containsExactly("committed#1");
    group.produce("last");
    assertThat(deliveries(member.next())).containsExactly("last#1");
    assertThat(member.commit()).isEmpty();
    group.awaitLag(0);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void onlyAnEmptyGroupCanBeResetOrDeleted() throws Exception {
    group.create(1, Map.of());
    group.produce("a", "b", "c");
    Admin admin = cluster.admin();
    var reset = Map.of(new TopicPartition(group.topic, 0), 1L);
    ShareMember member = group.join(Map.of("client.id", "worker-7"));
    member.receive(3);
    assertThat(member.commit()).isEmpty();
    group.produce("d", "e");

    assertThat(group.describe().groupState()).isEqualTo(GroupState.STABLE);
    assertThat(group.describe().members()).map(one -> one.clientId()).containsExactly("worker-7");
    assertThat(listed(ListGroupsOptions.forShareGroups())).contains(group.id);
    assertThat(listed(ListGroupsOptions.forConsumerGroups())).doesNotContain(group.id);
    group.awaitLag(2);
    assertThatThrownBy(() -> admin.alterShareGroupOffsets(group.id, reset).all().get())
        .hasCauseInstanceOf(GroupNotEmptyException.class);
    assertThatThrownBy(() -> admin.deleteShareGroupOffsets(group.id, Set.of(group.topic)).all().get())
        .hasCauseInstanceOf(GroupNotEmptyException.class);
    assertThatThrownBy(() -> admin.deleteShareGroups(List.of(group.id)).all().get())
        .hasCauseInstanceOf(GroupNotEmptyException.class);
    member.close();

    group.awaitEmpty();
    admin.alterShareGroupOffsets(group.id, reset).all().get();
    soon().untilAsserted(() -> assertThat(group.offsets().values()).map(one -> one.startOffset()).containsExactly(1L));
    member = group.join(Map.of());
    assertThat(deliveries(member.receive(4))).containsExactly("b#1", "c#1", "d#1", "e#1");
    member.close();

    group.awaitEmpty();
    admin.deleteShareGroups(List.of(group.id)).all().get();
    soon()
        .untilAsserted(() -> assertThat(listed(ListGroupsOptions.forShareGroups())).doesNotContain(group.id));
    assertThatThrownBy(group::describe).hasCauseInstanceOf(GroupIdNotFoundException.class);
  }

  private List<String> listed(ListGroupsOptions options) throws Exception {
    return cluster.admin().listGroups(options).all().get().stream().map(GroupListing::groupId).toList();
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aShareConsumerCannotJoinAConsumerGroup() throws Exception {
    cluster.create(group.topic, 1);
    cluster.admin()
        .alterConsumerGroupOffsets(group.id, Map.of(new TopicPartition(group.topic, 0), new OffsetAndMetadata(0)))
        .all().get();

    assertThatThrownBy(group.join(Map.of())::next).isInstanceOf(GroupIdNotFoundException.class);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aMemberNeedsReadOnTheGroupAndOnTheTopic() throws Exception {
    group.create(1, Map.of());
    group.produce("secret");
    Map<String, Object> user = createUser();

    allow(ResourceType.TOPIC, group.topic, AclOperation.DESCRIBE);
    awaitRejection(user, GroupAuthorizationException.class);
    allow(ResourceType.GROUP, group.id, AclOperation.READ);
    awaitRejection(user, TopicAuthorizationException.class);
    allow(ResourceType.TOPIC, group.topic, AclOperation.READ);
    soon().ignoreExceptionsInstanceOf(AuthorizationException.class).untilAsserted(() -> {
      try (ShareMember member = group.join(user)) {
        assertThat(deliveries(member.next())).containsExactly("secret#1");
        assertThat(member.commit()).isEmpty();
      }
    });
    try (Admin admin = Admin.create(user)) {
      assertThatThrownBy(() -> admin.deleteShareGroups(List.of(group.id)).all().get())
          .hasCauseInstanceOf(GroupAuthorizationException.class);
    }
  }

  /** Retries until the brokers know the user and its latest ACL. No attempt may receive a record. */
  private void awaitRejection(Map<String, Object> user, Class<? extends AuthorizationException> expected) {
    soon().until(() -> {
      try (ShareMember member = group.join(user)) {
        throw new IllegalStateException("An unauthorized member received " + deliveries(member.next()));
      } catch (AuthenticationException | AuthorizationException e) {
        return expected.isInstance(e);
      }
    });
  }

  /** Creates a user with the name of the group, and returns the settings of its clients. */
  private Map<String, Object> createUser() throws Exception {
    String password = "correct horse battery";
    cluster.admin().alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(group.id,
        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 8192), password))).all().get();
    return new HashMap<>(Map.of("bootstrap.servers", TARGET.isOttla() ? cluster.servers() : saslAddressOfKafka(),
        "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
            .formatted(group.id, password)));
  }

  private String saslAddressOfKafka() throws Exception {
    var broker = new ConfigResource(ConfigResource.Type.BROKER, "" + cluster.brokers().getFirst());
    return cluster.admin().describeConfigs(List.of(broker)).all().get().values().iterator().next().get("listeners")
        .value().replaceFirst(".*SASL_PLAINTEXT://([^,]+).*", "$1");
  }

  private void allow(ResourceType type, String name, AclOperation operation) throws Exception {
    cluster.admin().createAcls(List.of(new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + group.id, "*", operation, AclPermissionType.ALLOW)))).all().get();
  }
}
