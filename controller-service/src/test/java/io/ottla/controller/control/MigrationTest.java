package io.ottla.controller.control;

import static io.ottla.common.metadata.MetadataLevel.FEATURE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MigrationTest {
  private static final UUID TOPIC = new UUID(4, 4);
  private static final List<Integer> BROKERS = List.of(1, 2, 3);
  private static final List<Node> NEW_VOTERS = voters("new new new");

  private final TestCluster cluster =
      new TestCluster(Map.of("durability", "sync", "auto.create.topics.enable", "true"));

  /** Returns one voter for each word: {@code new}, {@code old} for release 0.4.0, or {@code dead}. */
  private static List<Node> voters(String words) {
    List<Node> voters = new ArrayList<>();
    for (String word : words.split(" ", -1)) {
      voters.add(new Node(voters.size() + 1, "controller",
          word.equals("dead") ? null : word.equals("new") ? MetadataLevel.SUPPORTED : new FeatureRange(1, 5)));
    }
    return voters;
  }

  private static MetadataImage next(MetadataImage image, MetadataRecord... records) {
    return MetadataDelta.apply(image, image.index() + 1, 1, List.of(records));
  }

  /** Returns a killed cluster whose brokers have registered with release 0.4.0, or at level 1 without any features. */
  private static MetadataImage stored(int level) {
    MetadataImage image = next(MetadataImage.EMPTY, new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync"));
    SortedMap<String, FeatureRange> features = new TreeMap<>();
    if (level > 1) {
      image = next(image, new FeatureLevel(FEATURE, level));
      features.put(FEATURE, new FeatureRange(1, 5));
    }
    for (int id : BROKERS) {
      image = next(image, new MetadataRecord.RegisterBroker(id, new UUID(2, id), List.of(TestCluster.directory(id)),
          List.of(new Endpoint(Endpoint.INTERNAL, "h" + id, 9_000 + id)), null, features),
          BrokerChange.unfence(id, image.index() + 1));
    }
    return next(image, new MetadataRecord.TopicRecord(TOPIC, "t"), new MetadataRecord.PartitionRecord(TOPIC, 0,
        PartitionState.created(BROKERS, BROKERS, BROKERS.stream().map(TestCluster::directory).toList())));
  }

  private Decision<Boolean> migrate(List<Node> voters) {
    return cluster.run(cluster.control.migrate(voters));
  }

  private void stopBrokers() {
    cluster.pass(TestCluster.SESSION_MS + 200);
  }

  /** Broker 3 stays down, with its old registration. */
  private void startNewVersion(MetadataImage image) {
    cluster.startFrom(image);
    stopBrokers();
    cluster.register(cluster.registration(1));
    migrate(NEW_VOTERS);
    cluster.periodicTasks();
    cluster.beat(1);
    cluster.join(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aCrashAfterAnyEntryLeadsToTheSameMigratedCluster(int level) {
    startNewVersion(stored(level));
    List<List<MetadataRecord>> entries = List.copyOf(cluster.log);
    MetadataImage crashed = stored(level);
    for (List<MetadataRecord> entry : entries) {
      crashed = next(crashed, entry.toArray(MetadataRecord[]::new));
      assertThat(crashed.clusterConfig("schema.registry.count.map.entries").isPresent())
          .isEqualTo(crashed.level() == 5);

      startNewVersion(crashed);

      MetadataImage image = cluster.replayed();
      assertThat(image.level()).isEqualTo(5);
      assertThat(image.configs(ConfigResource.CLUSTER)).isEqualTo(Map.of("durability", "sync",
          "auto.create.topics.enable", "true", "schema.registry.count.map.entries", "true"));
      assertThat(image.security().scram().seed()).isNotEmpty();
      assertThat(cluster.partition(TOPIC, 0).hasLeader()).isTrue();
      assertThat(cluster.uncleanElections()).isZero();
      assertThat(migrate(NEW_VOTERS).records()).isEmpty();
    }
  }

  @Test
  void aMigrationThatWasNotCommittedIsRepeatedAndOneInFlightIsNot() {
    cluster.startFrom(stored(4));
    stopBrokers();
    cluster.holdCommits = true;
    assertThat(migrate(NEW_VOTERS).value()).contains(true);
    assertThat(migrate(NEW_VOTERS).value()).contains(false);

    cluster.startFrom(cluster.control.committed());
    assertThat(migrate(NEW_VOTERS).value()).contains(true);
  }

  @ParameterizedTest
  @CsvSource({"new,5,Accepted", "new new dead,5,Accepted", "new new new dead dead,5,Accepted",
      "new dead dead,4,'[2, 3] do not respond'", "new new dead dead,4,'[3, 4] do not respond'",
      "new new old,4,Controller 3 runs an older version"})
  void theMigrationNeedsAMajorityOfNewVotersAndNoOldOne(String voters, int level, String result) {
    cluster.startFrom(stored(4));
    stopBrokers();
    assertThat(migrate(voters(voters)).result()).asString().contains(result);
    assertThat(cluster.image().level()).isEqualTo(level);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void anOldBrokerDelaysTheMigrationUntilItIsFenced(int level) {
    cluster.startFrom(stored(level));
    cluster.kill(1);
    cluster.kill(2);
    cluster.register(cluster.registration(1));
    assertThat(migrate(NEW_VOTERS).result()).asString().contains("Broker 3 is unfenced", "no action is needed",
        "ottla features upgrade");

    cluster.kill(3);
    assertThat(migrate(NEW_VOTERS).value()).contains(true);
  }

  private static ClusterControl withAdministrator() {
    return new ClusterControl(new ControlSettings("c", new TreeMap<>(Map.of("durability", "sync")), 3_000, 600, 500, 0,
        10, 0, 60_000, 3_000, new User("admin", "verifier", true)), new SeededSource(1));
  }

  @Test
  void aNewClusterIsBootstrappedWithItsAdministratorAndNotMigrated() {
    ClusterControl control = withAdministrator();
    control.activate(0);
    control.appended(1, 1, List.of(), 0);
    assertThat(control.migrate(NEW_VOTERS).records()).isEmpty();

    control.appended(2, 1, control.nextPeriodicTask(0).orElseThrow().records(), 0);
    assertThat(control.migrate(NEW_VOTERS).records()).isEmpty();
    assertThat(control.speculative().level()).isEqualTo(MetadataLevel.RELEASE_0_5);
    assertThat(control.speculative().security().user("admin")).isPresent();
    assertThat(control.speculative().clusterConfig("schema.registry.count.map.entries")).isEmpty();
  }

  @Test
  void aStoredClusterAtTheFirstLevelGetsNoAdministrator() {
    ClusterControl control = withAdministrator();
    control.load(next(MetadataImage.EMPTY, new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync")));
    control.activate(0);
    assertThat(control.nextPeriodicTask(0)).isEmpty();

    control.appended(2, 1, control.migrate(NEW_VOTERS).records(), 0);
    assertThat(control.nextPeriodicTask(0).orElseThrow().records()).singleElement()
        .isInstanceOf(MetadataRecord.ScramSeed.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void beforeTheMigrationTheControllerOnlyKeepsThePartitionsAvailable(int level) {
    cluster.startFrom(stored(level));
    List<AdminRequest<?>> requests = List.of(new CreateTopicRequest("new", 1, 1, null, Map.of(), false),
        new DeleteTopicRequest("t"), new CreateTransactionTopicRequest(),
        AlterSecurityRequest.ofUsers(List.of()), new UpdateFeaturesRequest(4, false, NEW_VOTERS));
    assertThat(requests).allSatisfy(request -> assertThat(cluster.control.administer(request).result()).asString()
        .contains("UNSUPPORTED_LEVEL", "ottla features upgrade"));
    assertThat(cluster.control.administerAll(requests.subList(0, 1)).error()).contains(ErrorCode.UNSUPPORTED_LEVEL);
    assertThatThrownBy(() -> cluster.control.balance(new BalanceRequest(true), cluster.nowMs))
        .hasMessageContaining("ottla features upgrade");

    cluster.kill(1);
    assertThat(cluster.partition(TOPIC, 0).leader()).isEqualTo(2);
    cluster.beat(1);
    assertThat(cluster.alter(TOPIC, 0, 1, 2, 3).error()).isNull();
    cluster.run(cluster.control.administer(new ElectLeadersRequest(ElectLeadersRequest.Type.PREFERRED, "t", 0)));
    assertThat(cluster.partition(TOPIC, 0).leader()).isEqualTo(1);
    assertThat(cluster.log.stream().flatMap(List::stream))
        .allMatch(change -> change instanceof BrokerChange || change instanceof PartitionChange);
  }

  @Test
  void anOperatorMigratesThroughABrokerOfTheLastReleaseAndProtobufIdsKeepTheirMeaning() {
    cluster.startFrom(next(stored(4),
        new MetadataRecord.RegisteredSchemaRecord(7, new UUID(7, 7), SchemaType.PROTOBUF, "message A {}", List.of(),
            null),
        new MetadataRecord.SubjectVersionRecord("s", 1, 7)));

    cluster.run(cluster.control.administer(new UpdateFeaturesRequest(5, false, voters("new old old"))));

    assertThat(cluster.log).containsExactly(List.of(new FeatureLevel(FEATURE, 5),
        new ConfigRecord(ConfigResource.CLUSTER, "schema.registry.count.map.entries", "true"),
        new ConfigRecord(ConfigResource.CLUSTER, "schema.registry.first.message.max.id", "7")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void aQuorumRecoveryMigratesItsCopy(int level) {
    MetadataImage recovered = RecoveredImage.of(stored(level), 1_800_000_000);
    assertThat(recovered.level()).isEqualTo(5);
    assertThat(recovered.clusterConfig("schema.registry.count.map.entries")).contains("true");
  }

  @Test
  void aClusterOfTheLastReleaseKeepsItsLevel() {
    cluster.startFrom(stored(5));
    stopBrokers();
    assertThat(migrate(NEW_VOTERS).records()).isEmpty();
    assertThat(RecoveredImage.of(cluster.image(), 1_800_000_000).level()).isEqualTo(5);
  }
}
