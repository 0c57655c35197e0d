package io.ottla.cluster.kafka;

import static io.ottla.cluster.kafka.KafkaTarget.uniqueName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.cluster.kit.Fixture;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Java consumers in groups of each protocol. One thread polls them all, so it sees any two owners of a partition. */
@Tag(Fixture.TAG)
@Tag("groups")
class KafkaGroupsIT {
  private static final int PARTITIONS = 4;
  private static final Map<String, Object> EAGER = Map.of("group.protocol", "classic", "heartbeat.interval.ms", 200,
      "partition.assignment.strategy", RangeAssignor.class.getName());
  private static final Map<String, Object> COOPERATIVE = Map.of("group.protocol", "classic", "heartbeat.interval.ms",
      200, "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
  private static final Map<String, Object> KIP_848 = Map.of("group.protocol", "consumer");

  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.SINGLE);

  private final String topic = uniqueName("orders");
  private final String group = uniqueName("readers");
  private final Admin admin = TARGET.admin();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Reader> readers = new ArrayList<>();
  private final List<String> consumed = new ArrayList<>();
  private final List<String> produced = new ArrayList<>();

  /** A consumer that commits what it has polled before it releases a partition. */
  private final class Reader implements ConsumerRebalanceListener {
    private final KafkaConsumer<String, String> consumer;
    private final Set<TopicPartition> owned = new HashSet<>();
    private int revoked;

    Reader(Map<String, Object> protocol, @Nullable String instanceId) {
      Map<String, Object> settings = TARGET.settings();
      settings.putAll(protocol);
      settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
      if (instanceId != null) {
        settings.put("group.instance.id", instanceId);
      }
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      readers.add(this);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      readers.stream().filter(other -> other != this)
          .forEach(other -> assertThat(other.owned).as("partitions of another member").noneMatch(partitions::contains));
      owned.addAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      revoked += partitions.size();
      owned.removeAll(partitions);
    }

    void close() {
      readers.remove(this);
      consumer.close();
    }
  }

  @BeforeEach
  void createTopic() throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
  }

  @AfterEach
  void closeClients() {
    readers.forEach(reader -> reader.consumer.close(CloseOptions.timeout(Duration.ZERO)));
    admin.close();
    http.close();
  }

  private Reader subscribe(Map<String, Object> protocol, @Nullable String instanceId) {
    Reader reader = new Reader(protocol, instanceId);
    reader.consumer.subscribe(List.of(topic), reader);
    return reader;
  }

  private void pollUntil(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(90)).pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
      readers.forEach(reader -> reader.consumer.poll(Duration.ofMillis(20)).forEach(one -> consumed.add(one.value())));
      return condition.call();
    });
  }

  private void awaitShares(int each) {
    pollUntil(() -> readers.stream().allMatch(reader -> reader.owned.size() == each));
  }

  private KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = TARGET.settings();
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private void produceToEachPartition() {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        produced.add(Integer.toString(produced.size()));
        var _ = producer.send(new ProducerRecord<>(topic, partition, null, produced.getLast()));
      }
    }
  }

  private void produceAndConsume() {
    produceToEachPartition();
    pollUntil(() -> consumed.containsAll(produced));
    assertThat(consumed).containsExactlyInAnyOrderElementsOf(produced);
  }

  private ConsumerGroupDescription describe() throws Exception {
    return Objects.requireNonNull(admin.describeConsumerGroups(List.of(group)).all().get().get(group));
  }

  private Map<TopicPartition, OffsetAndMetadata> committed() throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  /** Returns how many partitions the first member had to release when the second one joined. */
  private int scaleOutAndIn(Map<String, Object> protocol, GroupType type) throws Exception {
    Reader first = subscribe(protocol, null);
    produceAndConsume();
    subscribe(protocol, null);
    awaitShares(2);
    int revoked = first.revoked;
    produceAndConsume();
    assertThat(describe().type()).isEqualTo(type);
    assertThat(describe().members()).extracting(one -> one.assignment().topicPartitions())
        .containsExactlyInAnyOrderElementsOf(readers.stream().map(reader -> reader.owned).toList());
    first.close();
    awaitShares(PARTITIONS);
    produceAndConsume();
    return revoked;
  }

  @Test
  void eagerMembersReleaseAllPartitionsInARebalance() throws Exception {
    assertThat(scaleOutAndIn(EAGER, GroupType.CLASSIC)).isEqualTo(PARTITIONS);
  }

  @Test
  void cooperativeMembersReleaseOnlyThePartitionsThatMove() throws Exception {
    assertThat(scaleOutAndIn(COOPERATIVE, GroupType.CLASSIC)).isEqualTo(2);
  }

  @Test
  void consumerProtocolMembersReleaseOnlyThePartitionsThatMove() throws Exception {
    assertThat(scaleOutAndIn(KIP_848, GroupType.CONSUMER)).isEqualTo(2);
  }

  @Test
  void aStaticClassicMemberRestartsWithoutARebalance() throws Exception {
    restartStaticMember(EAGER);
  }

  @Test
  void aStaticConsumerProtocolMemberRestartsWithoutARebalance() throws Exception {
    restartStaticMember(KIP_848);
  }

  private void restartStaticMember(Map<String, Object> protocol) throws Exception {
    Reader restarting = subscribe(protocol, "one");
    awaitShares(PARTITIONS);
    Reader other = subscribe(protocol, "two");
    awaitShares(2);
    int revoked = other.revoked;
    restarting.close();
    Reader restarted = subscribe(protocol, "one");
    awaitShares(2);
    produceAndConsume();
    assertThat(other.revoked).isEqualTo(revoked);

    restarted.close();
    admin.removeMembersFromConsumerGroup(group,
        new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("one")))).all().get();
    awaitShares(PARTITIONS);
  }

  @Test
  void theCoordinatorResolvesARegularExpression() {
    Reader reader = new Reader(Map.of("group.protocol", "consumer", "group.remote.assignor", "range"), null);
    reader.consumer.subscribe(new SubscriptionPattern("(^" + topic + "$)|(^none-[0-9]{3})"), reader);

    produceAndConsume();
    assertThat(reader.owned).hasSize(PARTITIONS);
  }

  @Test
  void aClassicGroupIsConvertedWhenAConsumerProtocolMemberJoins() throws Exception {
    subscribe(COOPERATIVE, null);
    produceAndConsume();
    subscribe(KIP_848, null);
    awaitShares(2);
    produceAndConsume();
    assertThat(describe().type()).isEqualTo(GroupType.CONSUMER);
    assertThat(describe().members()).extracting(MemberDescription::upgraded)
        .containsExactlyInAnyOrder(Optional.of(true), Optional.of(false));

    Reader incompatible = subscribe(EAGER, null);
    assertThatThrownBy(() -> incompatible.consumer.poll(Duration.ofSeconds(60)))
        .isInstanceOf(InconsistentGroupProtocolException.class);
  }

  @Test
  void httpAndKafkaConsumersShareAGroupAndItsOffsets() throws Exception {
    String instance = "/consumers/" + group + "/instances/web";
    String cluster = rest("GET", "/v3/clusters", "").path("data").path(0).path("cluster_id").asString();
    String described = "/v3/clusters/" + cluster + "/consumer-groups/" + group;
    subscribe(EAGER, "static");
    produceAndConsume();
    assertThat(rest("GET", described, "").path("type").asString()).isEqualTo("CLASSIC");
    assertThat(rest("GET", described + "/lags", "").findValuesAsString("instance_id")).hasSize(PARTITIONS)
        .containsOnly("static");

    subscribe(KIP_848, null);
    awaitShares(2);
    rest("POST", "/consumers/" + group, "{\"name\":\"web\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}");
    rest("POST", instance + "/subscription", "{\"topics\":[\"" + topic + "\"]}");
    Callable<Boolean> pollOverHttp = () -> {
      rest("GET", instance + "/records?timeout=20", "").forEach(one -> consumed.add(one.path("value").asString()));
      return rest("GET", described, "").path("state").asString().equals("STABLE");
    };
    pollUntil(pollOverHttp);
    produceToEachPartition();
    pollUntil(() -> pollOverHttp.call() && consumed.containsAll(produced));
    assertThat(rest("GET", described, "").path("is_mixed_consumer_group").asBoolean()).isTrue();
    assertThat(describe().members()).hasSize(3).noneMatch(one -> one.assignment().topicPartitions().isEmpty());

    rest("DELETE", instance, "");
    awaitShares(2);
    produceAndConsume();
  }

  @Test
  void theRestApiAndTheMetricsReportTheMembersAndTheLagOfAKafkaGroup() throws Exception {
    String groups = "/v3/clusters/" + rest("GET", "/v3/clusters", "").findValue("cluster_id").asString()
        + "/consumer-groups";
    String described = groups + "/" + group;
    Reader reader = subscribe(KIP_848, "one");
    produceAndConsume();
    reader.consumer.commitSync();
    produceToEachPartition();
    String member = reader.consumer.groupMetadata().memberId();

    assertThat(rest("GET", groups, "").findValuesAsString("consumer_group_id")).contains(group);
    assertThat(rest("GET", described, "").path("partition_assignor").asString()).isEqualTo("uniform");
    JsonNode consumers = rest("GET", described + "/consumers", "");
    assertThat(consumers.findValuesAsString("instance_id")).containsExactly("one");
    assertThat(consumers.findValuesAsString("protocol")).containsExactly("KAFKA");
    assertThat(consumers.findValuesAsString("host")).containsExactly("127.0.0.1");
    assertThat(rest("GET", described + "/consumers/" + member + "/assignments", "").path("data")).hasSize(PARTITIONS);
    assertThat(rest("GET", described + "/offsets", "").findValuesAsString("offset")).containsExactly("1", "1", "1",
        "1");
    JsonNode summary = rest("GET", described + "/lag-summary", "");
    assertThat(summary.path("total_lag").asInt()).isEqualTo(PARTITIONS);
    assertThat(summary.path("max_lag_consumer_id").asString()).isEqualTo(member);
    String labels = "group=\"" + group + "\"";
    await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(() -> {
      assertThat(TARGET.metric("ottla_group_members", labels)).isEqualTo(1);
      assertThat(TARGET.metric("ottla_group_lag_records", labels)).isEqualTo(PARTITIONS);
    });
  }

  private JsonNode rest(String method, String path, String body) throws Exception {
    HttpResponse<String> response = http.send(
        HttpRequest.newBuilder(URI.create(TARGET.restUrl() + path))
            .header("Content-Type", "application/vnd.kafka.v2+json")
            .method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
        HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    return JsonDefaults.mapper().build().readTree(response.body());
  }

  @Test
  void anAdministratorChangesAGroupOnlyWhileItIsEmpty() throws Exception {
    TopicPartition first = new TopicPartition(topic, 0);
    Map<TopicPartition, OffsetAndMetadata> reset = Map.of(first, new OffsetAndMetadata(0, Optional.of(0), "again"));
    Reader reader = subscribe(EAGER, null);
    produceAndConsume();
    assertThat(admin.listGroups().all().get()).contains(
        new GroupListing(group, Optional.of(GroupType.CLASSIC), "consumer", Optional.of(GroupState.STABLE)));
    assertThatThrownBy(admin.alterConsumerGroupOffsets(group, reset).all()::get)
        .hasCauseInstanceOf(UnknownMemberIdException.class);
    assertThatThrownBy(admin.deleteConsumerGroupOffsets(group, Set.of(first)).all()::get)
        .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
    assertThatThrownBy(admin.deleteConsumerGroups(List.of(group)).all()::get)
        .hasCauseInstanceOf(GroupNotEmptyException.class);

    reader.close();
    assertThat(describe().groupState()).isEqualTo(GroupState.EMPTY);
    assertThat(committed().values()).extracting(OffsetAndMetadata::offset).containsExactly(1L, 1L, 1L, 1L);
    admin.alterConsumerGroupOffsets(group, reset).all().get();
    assertThat(committed()).containsAllEntriesOf(reset);
    admin.deleteConsumerGroupOffsets(group, Set.of(first)).all().get();
    assertThat(committed()).hasSize(PARTITIONS - 1);
    admin.deleteConsumerGroups(List.of(group)).all().get();
    assertThat(committed()).isEmpty();
    assertThatThrownBy(this::describe).hasCauseInstanceOf(GroupIdNotFoundException.class);
  }
}
