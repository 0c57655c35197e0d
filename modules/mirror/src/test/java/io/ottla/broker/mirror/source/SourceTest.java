package io.ottla.broker.mirror.source;

import static io.ottla.broker.mirror.source.FakeBroker.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.mirror.core.Fetched;
import io.ottla.broker.mirror.source.SourceMetadata.Partition;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.mirror.Mirror;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SourceTest {
  private static final int MIB = 1024 * 1024;
  private static final Map<String, String> PLAINTEXT = Map.of("security.protocol", "PLAINTEXT");

  private final FakeBroker broker = new FakeBroker();
  private final MemoryBudget memory = new MemoryBudget(32 * MIB);
  private final List<Source> opened = new ArrayList<>();
  private Predicate<InetSocketAddress> isOwnListener = _ -> false;

  @AfterEach
  void close() throws IOException {
    opened.forEach(Source::close);
    broker.close();
  }

  @Test
  void fetchesByNameFromKafka21() {
    broker.behaveAsKafka21();
    serve(records(10));
    Source source = open(sasl(FakeBroker.PASSWORD));
    Partition partition = partition(source);

    assertThat(partition).isEqualTo(new Partition(TOPIC, null, 0, broker.address(), -1));
    assertThat(read(source, partition))
        .isEqualTo(new Fetched(records(10).buffer(), List.of(new Fetched.Aborted(9, 3)), 2, 6, 7));
    FetchRequest request = broker.requests(FetchRequest.class).getFirst();
    assertThat(request.version()).isEqualTo((short) 10);
    assertThat(request.isolationLevel()).isEqualTo(IsolationLevel.READ_COMMITTED);
    assertThat(request.data().topics().getFirst().topic()).isEqualTo(TOPIC);
  }

  /** Kafka 2.8 and 3.0 have topic ids, but their newest fetch is version 12, which uses names. */
  @ParameterizedTest
  @ValueSource(ints = {12, 13, 17})
  void fetchesWithTheLeaderEpochFromNewerBrokers(int version) {
    broker.limit(ApiKeys.FETCH, version);
    serve(records(10));
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);

    assertThat(partition.topicId()).isEqualTo(new UUID(7, 8));
    assertThat(read(source, partition).batches()).isEqualTo(records(10).buffer());
    FetchRequest request = broker.requests(FetchRequest.class).getFirst();
    assertThat((int) request.version()).isEqualTo(version);
    assertThat(request.data().topics().getFirst().partitions().getFirst().currentLeaderEpoch())
        .isEqualTo(FakeBroker.LEADER_EPOCH);
  }

  @Test
  void readsOffsetsSettingsAndAclsFromKafka21() {
    broker.behaveAsKafka21();
    broker.on(ApiKeys.LIST_OFFSETS, _ -> new ListOffsetsResponseData()
        .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(TOPIC).setPartitions(
            List.of(new ListOffsetsResponseData.ListOffsetsPartitionResponse().setOffset(5_000_000_000L))))));
    broker.on(ApiKeys.DESCRIBE_CONFIGS, _ -> new DescribeConfigsResponseData()
        .setResults(List.of(new DescribeConfigsResponseData.DescribeConfigsResult().setResourceName(TOPIC)
            .setConfigs(List.of(new DescribeConfigsResourceResult().setName("retention.ms").setValue("-1"),
                new DescribeConfigsResourceResult().setName("retention.bytes").setValue(null),
                new DescribeConfigsResourceResult().setName("flush.messages").setValue("1")
                    .setConfigSource(ConfigSource.TOPIC_CONFIG.id()),
                new DescribeConfigsResourceResult().setName("min.insync.replicas").setValue("3"))))));
    serveAcls(Errors.SECURITY_DISABLED);
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);

    assertThat(source.logs().highWatermarks(List.of(partition)).of(partition)).isEqualTo(5_000_000_000L);
    assertThat(source.settings(List.of(TOPIC)).topics())
        .isEqualTo(Map.of(TOPIC, Map.of("retention.ms", "-1", "flush.messages", "1")));
    assertThat(source.acls()).isEmpty();
    // An open transaction must count towards the end, so that it blocks a promotion.
    assertThat(broker.requests(ListOffsetsRequest.class).getFirst().isolationLevel())
        .isEqualTo(IsolationLevel.READ_UNCOMMITTED);
    assertThat(broker.requests().stream().map(one -> one.apiKey().name + " " + one.version()).distinct())
        .containsExactly("ApiVersions 0", "Metadata 7", "ListOffsets 4", "DescribeConfigs 2", "DescribeAcls 1");
  }

  /** In KAFKA-15607, an offset that a client had reset to -1 stopped MirrorMaker's synchronization. */
  @Test
  void readsGroupOffsetsFromKafka21AndOmitsNegativeOnes() {
    broker.behaveAsKafka21();
    broker.on(ApiKeys.OFFSET_FETCH, _ -> new OffsetFetchResponseData()
        .setTopics(List.of(new OffsetFetchResponseData.OffsetFetchResponseTopic().setName(TOPIC)
            .setPartitions(List.of(new OffsetFetchResponsePartition().setCommittedOffset(-1),
                new OffsetFetchResponsePartition().setPartitionIndex(1).setCommittedOffset(4).setMetadata(null))))));
    SourceGroups groups = open(PLAINTEXT).groups();

    assertThat(groups.offsets("billing", broker.address(), Set.of(TOPIC), true).get())
        .containsExactly(new SourceGroups.Offset(TOPIC, 1, 4, ""));
    assertThat(groups.offsets("billing", broker.address(), Set.of("other"), false).get()).isEmpty();
  }

  /** In Strimzi #5533, one unavailable broker stopped the synchronization of all groups. */
  @Test
  void listsTheGroupsOfTheRemainingBrokers() throws IOException {
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData()
        .setGroups(List.of(new ListGroupsResponseData.ListedGroup().setGroupId("billing").setProtocolType("consumer"),
            new ListGroupsResponseData.ListedGroup().setGroupId("jobs").setProtocolType("share"))));
    serveAcls(Errors.NONE);
    try (FakeBroker failing = new FakeBroker()) {
      failing.disconnectOn(ApiKeys.API_VERSIONS);
      Source source = open(List.of(failing.address(), broker.address()), PLAINTEXT);

      SourceGroups.Listing listing = source.groups().list(List.of(failing.address(), broker.address()), selecting("*"));
      assertThat(listing.coordinators()).isEqualTo(Map.of("billing", broker.address()));
      assertThat(listing.shareGroups()).containsOnlyKeys("jobs");
      assertThat(listing.problems()).singleElement().asString().contains(":" + failing.address().port());
      assertThat(source.metadata(List.of()).clusterId()).isEqualTo("source");
    }
  }

  @Test
  void reportsThatGroupsHaveNoCoordinator() {
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData());
    serveAcls(Errors.SECURITY_DISABLED);
    MetadataResponseData metadata = new MetadataResponseData().setClusterId("source");
    metadata.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(1)
        .setHost(broker.address().host()).setPort(broker.address().port()));
    metadata.topics().add(new MetadataResponseData.MetadataResponseTopic().setName("__consumer_offsets")
        .setPartitions(List.of(new MetadataResponseData.MetadataResponsePartition().setLeaderId(-1)
            .setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()))));
    broker.on(ApiKeys.METADATA, _ -> metadata);

    assertThat(open(PLAINTEXT).groups().list(List.of(broker.address()), selecting("*")).problems()).singleElement()
        .asString().contains("no coordinator");
  }

  @Test
  void reportsThatTheSourceMayHideGroups() {
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData());
    serveAcls(Errors.CLUSTER_AUTHORIZATION_FAILED);

    assertThat(open(PLAINTEXT).groups().list(List.of(broker.address()), selecting("*")).problems()).singleElement()
        .asString().contains("DESCRIBE on the cluster");
  }

  private static Mirror selecting(String... groups) {
    return new Mirror("m", "old", "source", List.of(TOPIC), List.of(), List.of(groups), List.of(), false);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 6})
  void namedGroupsNeedOnlyTheirOwnPermission(int findCoordinatorVersion) {
    broker.limit(ApiKeys.FIND_COORDINATOR, findCoordinatorVersion);
    broker.on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData()
        .setGroups(
            List.of(new ListGroupsResponseData.ListedGroup().setGroupId("billing").setProtocolType("consumer"))));
    broker.on(ApiKeys.FIND_COORDINATOR,
        request -> request.getErrorResponse(Errors.GROUP_AUTHORIZATION_FAILED.exception()).data());
    serveAcls(Errors.CLUSTER_AUTHORIZATION_FAILED);

    SourceGroups.Listing listing =
        open(PLAINTEXT).groups().list(List.of(broker.address()), selecting("billing", "secret"));
    assertThat(listing.problems()).isEmpty();
    assertThat(listing.coordinators()).containsOnlyKeys("billing");
    assertThat(listing.unreachable()).containsOnlyKeys("secret");
    assertThat(listing.unreachable().get("secret")).contains("DESCRIBE on the group");
  }

  @Test
  void aShareGroupConcernsItsOwnTopicsOrAnyIfTheyAreUnknown() {
    DescribeShareGroupOffsetsResponseGroup jobs = new DescribeShareGroupOffsetsResponseGroup().setGroupId("jobs")
        .setTopics(List.of(new DescribeShareGroupOffsetsResponseTopic().setTopicName(TOPIC)));
    broker.on(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        _ -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(jobs)));
    SourceGroups groups = open(PLAINTEXT).groups();

    assertThat(groups.mayShare("jobs", broker.address(), Set.of(TOPIC))).isTrue();
    assertThat(groups.mayShare("jobs", broker.address(), Set.of("other"))).isFalse();
    broker.disconnectOn(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);
    assertThat(groups.mayShare("jobs", broker.address(), Set.of("other"))).isTrue();
  }

  @Test
  void repeatsTheRequestsOfAConnectionThatTheSourceCloses() {
    broker.behaveAsKafka21();
    broker.on(ApiKeys.OFFSET_FETCH, _ -> new OffsetFetchResponseData()
        .setTopics(List.of(new OffsetFetchResponseData.OffsetFetchResponseTopic().setName(TOPIC)
            .setPartitions(List.of(new OffsetFetchResponsePartition().setCommittedOffset(4))))));
    broker.disconnectOnceOn(ApiKeys.OFFSET_FETCH);
    SourceGroups groups = open(PLAINTEXT).groups();

    assertThat(
        List.of("a", "b", "c").stream().map(group -> groups.offsets(group, broker.address(), Set.of(TOPIC), true))
            .toList())
        .allSatisfy(offsets -> assertThat(offsets.get()).hasSize(1));
    assertThat(broker.connections()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"8, 6", "3, 2"})
  void rejectsAnOlderBroker(int fetchVersion, int metadataVersion) {
    broker.behaveAsKafka21();
    broker.limit(ApiKeys.FETCH, fetchVersion);
    broker.limit(ApiKeys.METADATA, metadataVersion);

    assertRejected(() -> open(PLAINTEXT).metadata(null)).hasMessageContaining("Kafka 2.1 or newer");
  }

  @Test
  void rejectsABrokerThatCannotReportItsRetention() {
    broker.limit(ApiKeys.DESCRIBE_CONFIGS, -1);

    assertRejected(() -> open(PLAINTEXT).metadata(List.of())).hasMessageContaining("request DescribeConfigs");
  }

  /** KAFKA-4090: read as a size, the first four bytes of these protocols announce hundreds of megabytes. */
  @ParameterizedTest
  @CsvSource({"http, false", "http, true", "tls, false", "tls, true"})
  void rejectsAPortOfAnotherProtocol(String protocol, boolean withSasl) {
    broker.sendRaw(ApiKeys.API_VERSIONS, protocol.equals("http") ? "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8)
        : HexFormat.of().parseHex("15030300020250"));

    assertRejected(() -> open(withSasl ? sasl(FakeBroker.PASSWORD) : PLAINTEXT).metadata(null))
        .hasMessageContaining("does not speak Kafka's protocol");
    assertThat(broker.connections()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SASL_HANDSHAKE", "SASL_AUTHENTICATE"})
  void rejectsAHugeResponseInTheSaslHandshake(ApiKeys api) {
    broker.sendRaw(api, ByteBuffer.allocate(4).putInt(2_000_000_000).array());

    assertRejected(() -> open(sasl(FakeBroker.PASSWORD)).metadata(null)).hasMessageContaining("SASL authentication");
  }

  @Test
  void rejectsAPlaintextPortForTls() {
    assertRejected(() -> open(Map.of("security.protocol", "SSL")).metadata(null))
        .hasMessageContaining("security.protocol");
  }

  @Test
  void omitsThePasswordThatTheSourceRepeats() {
    assertRejected(() -> open(sasl("wrong-secret")).metadata(null)).hasMessageContaining("SASL authentication")
        .hasMessageNotContaining("wrong-secret").hasNoCause();
  }

  @Test
  void omitsThePasswordOfAnInvalidLoginSetting() {
    assertRejected(() -> open(sasl("un\"escaped-secret"))).hasMessageContaining("sasl.jaas.config")
        .hasMessageNotContaining("secret").hasNoCause();
  }

  @Test
  void rejectsAResponseAboveTheLimitAndRecovers() {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    broker.sendRaw(ApiKeys.FETCH, ByteBuffer.allocate(4).putInt(ResponseMemory.fetchLimit(memory) + 1).array());

    assertThatThrownBy(() -> read(source, partition)).hasMessageContaining("heap size").isInstanceOfSatisfying(
        OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE));
    serve(records(10));
    assertThat(read(source, partition).batches()).isEqualTo(records(10).buffer());
    assertThat(memory.used(MemoryUse.REPLICATION)).isZero();
  }

  /** The responses have a negative size, no bytes, a truncated header, and the correlation id of no request. */
  @ParameterizedTest
  @ValueSource(strings = {"ffffffff", "00000000", "00000002abcd", "0000000c7fffffff007fffffffffffff"})
  void rejectsGarbageAndRecovers(String hex) {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    broker.sendRaw(ApiKeys.FETCH, HexFormat.of().parseHex(hex));

    assertRejected(() -> read(source, partition));
    serve(records(10));
    assertThat(read(source, partition).batches()).isEqualTo(records(10).buffer());
  }

  @Test
  void sendsNothingToAnotherClusterAfterAReconnection() {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    broker.disconnectOn(ApiKeys.FETCH);
    assertRejected(() -> read(source, partition)).hasMessageContaining("has closed the connection");
    broker.setClusterId("other");

    assertRejected(() -> read(source, partition)).hasMessageContaining("belongs to cluster other");
    assertThat(broker.requests(FetchRequest.class)).hasSize(1);
  }

  @Test
  void numbersEachConnection() {
    serve(records(10));
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    int first = connectionOfFetch(source, partition);
    assertThat(connectionOfFetch(source, partition)).isEqualTo(first);

    broker.disconnectOn(ApiKeys.FETCH);
    assertRejected(() -> read(source, partition));
    serve(records(10));
    assertThat(connectionOfFetch(source, partition)).isNotEqualTo(first);
  }

  @Test
  void rejectsTheLocalClusterId() {
    broker.setClusterId("local");

    assertRejected(() -> open(PLAINTEXT).metadata(null)).hasMessageContaining("cannot mirror itself");
  }

  @Test
  void neverConnectsToALocalListenerThatTheSourceAdvertises() throws IOException {
    try (FakeBroker local = new FakeBroker()) {
      isOwnListener = address -> address.getPort() == local.address().port();
      broker.advertise(local.address());
      Source source = open(PLAINTEXT);
      Partition partition = partition(source);

      assertRejected(() -> read(source, partition)).hasMessageContaining("is a listener of this cluster");
      assertThat(local.connections()).isZero();
    }
  }

  @Test
  void failsTheRequestIfTheListenerCheckFails() {
    isOwnListener = _ -> {
      throw new IllegalStateException("The resolver has stopped.");
    };

    assertRejected(() -> open(PLAINTEXT).within(() -> 5_000).metadata(null))
        .hasMessageContaining("IllegalStateException");
    assertThat(broker.connections()).isZero();
  }

  @Test
  void continuesAfterAThrottledFetch() {
    broker.on(ApiKeys.FETCH, _ -> new FetchResponseData().setThrottleTimeMs(50));
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    int connection;
    try (SourceLogs.Response response = fetch(source, partition)) {
      assertThat(response.has(partition)).isFalse();
      connection = response.connection();
    }

    serve(records(10));
    assertThat(connectionOfFetch(source, partition)).isEqualTo(connection);
  }

  @Test
  void separatesAnOffsetOutOfRangeFromOtherErrors() {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    serve(new FetchResponseData.PartitionData().setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code()));
    try (SourceLogs.Response response = fetch(source, partition)) {
      assertThat(response.of(partition)).isNull();
    }

    serve(new FetchResponseData.PartitionData().setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
    assertRejected(() -> read(source, partition)).hasMessageContaining("needs READ on topic orders");
  }

  @Test
  void createsNoTopicAndDoesNotMistakeADeniedTopicForADeletedOne() {
    SourceMetadata metadata = open(PLAINTEXT).metadata(List.of(TOPIC, "missing", "denied"));

    assertThat(metadata.topics()).containsOnlyKeys(TOPIC);
    assertThat(metadata.errors()).containsOnlyKeys("denied");
    assertThat(broker.requests(MetadataRequest.class)).isNotEmpty().noneMatch(MetadataRequest::allowAutoTopicCreation);
  }

  @Test
  void chargesAResponseUntilItIsClosed() {
    serve(records(MIB));
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);

    try (SourceLogs.Response _ = fetch(source, partition)) {
      finishIteration(source);
      assertThat(memory.used(MemoryUse.REPLICATION)).isBetween((long) MIB, MIB + 1024L);
    }
    assertThat(memory.used(MemoryUse.REPLICATION)).isZero();
  }

  @Test
  void receivesALargeResponseOnceMemoryIsFree() {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    serve(records(MIB));
    CompletableFuture<Fetched> pending;
    try (HeldMemory others = memory.open(MemoryUse.REPLICATION)) {
      others.holdAnyway(memory.limit());
      pending = inBackground(source, partition);
      while (memory.refused(MemoryUse.REPLICATION) == 0 && !pending.isDone()) {
        finishIteration(source); // small responses need no free memory
      }
      assertThat(pending).isNotDone();
    }

    assertThat(pending.join().batches()).isEqualTo(records(MIB).buffer());
  }

  @Test
  void releasesTheMemoryOfAnIncompleteResponse() throws IOException {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    broker.sendRaw(ApiKeys.FETCH, ByteBuffer.allocate(100).putInt(MIB).array());
    CompletableFuture<Fetched> pending = inBackground(source, partition);
    while (memory.used(MemoryUse.REPLICATION) == 0 && !pending.isDone()) {
      finishIteration(source);
    }
    assertThat(pending).isNotDone();

    broker.close();
    assertThat(pending).failsWithin(Duration.ofSeconds(10));
    assertThat(memory.used(MemoryUse.REPLICATION)).isZero();
  }

  @Test
  void onlySilenceEndsASlowResponse() throws IOException {
    SourceClient client = new SourceClient(new SourceSettings("old", List.of(broker.address()), PLAINTEXT, List.of()),
        "source", new SourceContext(() -> "local", isOwnListener, memory));
    CompletableFuture<Boolean> arrived = broker.ignore(ApiKeys.FETCH);
    CompletableFuture<Reply> reply =
        client.send(broker.address(), true, FetchRequest.Builder.forConsumer((short) 12, 0, 1, Map.of()));
    try {
      while (!arrived.isDone() && !reply.isDone()) {
        client.poll(System::currentTimeMillis);
      }
      AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
      broker.push(ByteBuffer.allocate(100).putInt(MIB).array());
      client.poll(nowMs::get);
      for (int part = 0; part < 10; part++) {
        broker.push(new byte[100]);
        client.poll(() -> nowMs.addAndGet(10_000));
      }
      assertThat(reply).isNotDone();

      for (int silences = 0; silences < 3 && !reply.isDone(); silences++) {
        client.poll(() -> nowMs.addAndGet(31_000));
      }
      assertThat(reply).isCompletedExceptionally();
      assertThat(reply.exceptionNow()).hasMessageContaining("has not responded within 30 s");
    } finally {
      client.close();
      client.start(); // releases the connections
    }
  }

  @Test
  void closeEndsAWaitingRequestAndRejectsLaterOnes() {
    Source source = open(PLAINTEXT);
    Partition partition = partition(source);
    CompletableFuture<Boolean> arrived = broker.ignore(ApiKeys.FETCH);
    CompletableFuture<Fetched> pending = inBackground(source, partition);
    assertThat(arrived).succeedsWithin(Duration.ofSeconds(10));
    assertThat(source.metadata(null).topics()).as("a request during the fetch").containsOnlyKeys(TOPIC);

    source.close();
    assertThat(pending).failsWithin(Duration.ofSeconds(10)).withThrowableOfType(Exception.class)
        .withMessageContaining("has closed its connections");
    assertRejected(() -> source.metadata(null)).hasMessageContaining("has closed its connections");
  }

  @Test
  void aDeadlineEndsARequestToASilentSource() {
    var _ = broker.ignore(ApiKeys.API_VERSIONS);

    assertRejected(() -> open(PLAINTEXT).within(() -> 0).metadata(null)).hasMessageContaining("in time");
  }

  private Source open(Map<String, String> properties) {
    return open(List.of(broker.address()), properties);
  }

  private Source open(List<HostAndPort> bootstrap, Map<String, String> properties) {
    Source source = Source.open(new SourceSettings("old", bootstrap, properties, List.of()), "source",
        new SourceContext(() -> "local", isOwnListener, memory));
    opened.add(source);
    return source;
  }

  private static Map<String, String> sasl(String password) {
    return Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"mirror\" password=\"" + password
            + "\";");
  }

  private static MemoryRecords records(int valueBytes) {
    return MemoryRecords.withRecords(5, Compression.NONE, new SimpleRecord(1_000, new byte[valueBytes]));
  }

  private void serve(MemoryRecords records) {
    serve(new FetchResponseData.PartitionData().setLogStartOffset(2).setLastStableOffset(6).setHighWatermark(7)
        .setAbortedTransactions(List.of(new FetchResponseData.AbortedTransaction().setProducerId(9).setFirstOffset(3)))
        .setRecords(records));
  }

  private void serve(FetchResponseData.PartitionData partition) {
    broker.on(ApiKeys.FETCH,
        _ -> new FetchResponseData().setResponses(List.of(new FetchResponseData.FetchableTopicResponse().setTopic(TOPIC)
            .setTopicId(FakeBroker.TOPIC_ID).setPartitions(List.of(partition)))));
  }

  private void serveAcls(Errors error) {
    broker.on(ApiKeys.DESCRIBE_ACLS, _ -> new DescribeAclsResponseData().setErrorCode(error.code()));
  }

  private static Partition partition(Source source) {
    return source.metadata(List.of(TOPIC)).require(TOPIC).requireLeader(0);
  }

  private static SourceLogs.Response fetch(Source source, Partition partition) {
    return source.logs().fetch(new LinkedHashMap<>(Map.of(partition, 5L)), 4 * MIB, MIB, 0);
  }

  private static Fetched read(Source source, Partition partition) {
    try (SourceLogs.Response response = fetch(source, partition)) {
      return Objects.requireNonNull(response.of(partition));
    }
  }

  private static int connectionOfFetch(Source source, Partition partition) {
    try (SourceLogs.Response response = fetch(source, partition)) {
      return response.connection();
    }
  }

  private static CompletableFuture<Fetched> inBackground(Source source, Partition partition) {
    return CompletableFuture.supplyAsync(() -> read(source, partition), Thread.ofPlatform().daemon()::start);
  }

  /** The I/O thread sends a new request only after it has finished its current iteration. */
  private static void finishIteration(Source source) {
    var _ = source.metadata(List.of());
  }

  private static AbstractThrowableAssert<?, ?> assertRejected(ThrowingCallable call) {
    return assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_MIRROR_SOURCE));
  }
}
