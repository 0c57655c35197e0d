package io.ottla.cluster.kafka.clients;

import static io.ottla.cluster.kafka.clients.Observer.eventually;
import static io.ottla.cluster.kafka.clients.TestShareGroup.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.producer.ProducerRecord;
import io.ottla.cluster.kafka.KafkaTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ProducerFencedException;

/** An operator's session with Kafka's command-line tools. The cluster must have ACLs enabled. */
final class ToolsScenario {
  private static final String TOPICS = "TopicCommand";
  private static final String CONFIGS = "ConfigCommand";
  private static final String GROUPS = "consumer.group.ConsumerGroupCommand";
  private static final String SHARE_GROUPS = "consumer.group.ShareGroupCommand";
  private static final String TRANSACTIONS = "TransactionsCommand";
  private static final String REASSIGN = "reassign.ReassignPartitionsCommand";

  private final ClientProcess tools;
  private final Observer cluster;
  private final Path directory;
  private final String topic = KafkaTarget.uniqueName("tools");
  private final String group = KafkaTarget.uniqueName("tools");

  private ToolsScenario(ClientProcess tools, Observer cluster, Path directory) {
    this.tools = tools;
    this.cluster = cluster;
    this.directory = directory;
  }

  static void run(Observer cluster, Path directory) throws Exception {
    try (var tools = new ClientProcess("tools", ClientPackage.KAFKA.compile("Tools").java("Tools"))) {
      var scenario = new ToolsScenario(tools, cluster, directory);
      scenario.topics();
      scenario.configs();
      scenario.consoleClients();
      scenario.consumerGroups();
      scenario.records();
      scenario.transactions();
      scenario.reassignment();
      scenario.cluster();
      scenario.acls();
      scenario.deletion();
    }
  }

  static void runWithShareGroups(Observer cluster, Path directory) throws Exception {
    try (var tools = new ClientProcess("share-tools", ClientPackage.KAFKA.compile("Tools").java("Tools"))) {
      var scenario = new ToolsScenario(tools, cluster, directory);
      scenario.consoleShareConsumer();
      scenario.shareGroups();
    }
  }

  private void consoleShareConsumer() throws Exception {
    cluster.create(topic, 1);
    cluster.produce(Stream.of("one", "two").map(value -> new ProducerRecord<String, String>(topic, value)).toList());
    tool(CONFIGS, "--alter --add-config share.auto.offset.reset=earliest --group " + group);
    soon().untilAsserted(
        () -> assertThat(tool(CONFIGS, "--describe --group " + group)).contains("share.auto.offset.reset=earliest"));
    assertThat(consumeShared("--max-messages 2")).isEqualTo("one two");
  }

  private String consumeShared(String arguments) throws IOException {
    return tool("consumer.ConsoleShareConsumer", "--topic %s --group %s %s".formatted(topic, group, arguments));
  }

  /** The last two numbers of a description are the start offset, which Kafka stores late, and the lag. */
  private void shareGroups() throws Exception {
    String describe = "--describe --group " + group;
    assertThat(tool(SHARE_GROUPS, "--list")).contains(group);
    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, describe)).containsPattern(topic + " 0 [0-2] 0"));
    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, describe + " --state")).contains("Empty 0"));
    assertThat(tool(SHARE_GROUPS, "--list --state empty")).contains(group + " Empty");

    tool(SHARE_GROUPS, "--reset-offsets --to-earliest --execute --group %s --topic %s".formatted(group, topic));
    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, describe)).contains(topic + " 0 0 "));
    assertThat(consumeShared("--max-messages 2 --reject --formatter-property print.delivery=true"))
        .isEqualTo("Delivery:1 one Delivery:1 two");
    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, describe)).containsPattern(topic + " 0 [0-2] 0"));

    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, describe + " --state")).contains("Empty 0"));
    assertThat(tool(SHARE_GROUPS, "--delete-offsets --group %s --topic %s".formatted(group, topic)))
        .contains(topic + " Successful");
    assertThat(tool(SHARE_GROUPS, "--delete --group " + group)).contains("was successful");
    soon().untilAsserted(() -> assertThat(tool(SHARE_GROUPS, "--list")).doesNotContain(group));
  }

  private void topics() throws IOException {
    assertThat(tool(TOPICS, "--create --topic %s --partitions 1 --replication-factor 1 --config retention.ms=3600000"
        .formatted(topic))).contains("Created topic " + topic);
    cluster.awaitTopic(topic);
    assertThat(tool(TOPICS, "--list")).contains(topic);
    tool(TOPICS, "--alter --partitions 2 --topic " + topic);
    eventually().untilAsserted(() -> assertThat(tool(TOPICS, "--describe --topic " + topic))
        .contains("PartitionCount: 2", "retention.ms=3600000").containsPattern("Partition: 1 Leader: \\d"));
    assertThat(execute(TOPICS, "--create --topic " + topic)).contains("already exists").endsWith(" 1");
  }

  private void configs() throws IOException {
    tool(CONFIGS, "--alter --add-config max.message.bytes=500000 --delete-config retention.ms --topic " + topic);
    eventually().untilAsserted(() -> assertThat(tool(CONFIGS, "--describe --topic " + topic))
        .contains("max.message.bytes=500000").doesNotContain("retention.ms"));
    assertThat(tool(CONFIGS, "--describe --all --topic " + topic)).contains("cleanup.policy=delete");
    assertThat(tool(CONFIGS, "--describe --all --entity-type brokers")).contains("min.insync.replicas=");
  }

  private void consoleClients() throws IOException {
    Path input = Files.writeString(directory.resolve("input"), "k:one\nk:two\nk:three\n");
    tool("ConsoleProducer", "--topic %s --reader-property parse.key=true --reader-property key.separator=: < %s"
        .formatted(topic, input));
    assertThat(tool("consumer.ConsoleConsumer",
        "--topic %s --group %s --from-beginning --max-messages 2".formatted(topic, group))).isEqualTo("one two");
  }

  /** The key {@code k} is in partition 0 of 2. The last three numbers are the offset, the log end and the lag. */
  private void consumerGroups() throws Exception {
    assertThat(tool(GROUPS, "--list")).contains(group);
    assertThat(tool(GROUPS, "--describe --group " + group)).contains(topic + " 0 2 3 1");
    assertThat(tool(GROUPS, "--describe --state --group " + group)).contains("Empty");
    tool(GROUPS, "--reset-offsets --to-offset 1 --execute --group %s --topic %s:0".formatted(group, topic));
    assertThat(tool(GROUPS, "--describe --group " + group)).contains(topic + " 0 1 3 2");
    assertThat(tool(GROUPS, "--delete-offsets --group %s --topic %s:0".formatted(group, topic))).contains("Successful");
    assertThat(cluster.committed(group)).isZero();
  }

  private void records() throws IOException {
    assertThat(tool("GetOffsetShell", "--topic " + topic)).contains(topic + ":0:3", topic + ":1:0");
    Path offsets = Files.writeString(directory.resolve("offsets.json"), """
        {"version": 1, "partitions": [{"topic": "%s", "partition": 0, "offset": 1}]}""".formatted(topic));
    assertThat(tool("DeleteRecordsCommand", "--offset-json-file " + offsets)).contains("low_watermark: 1");
    assertThat(tool("GetOffsetShell", "--time earliest --topic " + topic)).contains(topic + ":0:1");
  }

  /** Partition 1 is still empty, so the transaction starts at offset 0. */
  private void transactions() throws Exception {
    String partition = " --partition 1 --topic " + topic;
    try (var producer = cluster.transactionalProducer(group, 60_000)) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, 1, "k", "open")).get();
      assertThat(tool(TRANSACTIONS, "list")).containsPattern(group + " \\d+ \\d+ Ongoing");
      assertThat(tool(TRANSACTIONS, "list --duration-filter 3600000")).doesNotContain(group);
      assertThat(tool(TRANSACTIONS, "describe --transactional-id " + group)).contains("Ongoing 60000", topic + "-1");
      assertThat(tool(TRANSACTIONS, "describe-producers" + partition)).endsWith(" 0");
      assertThat(tool(TRANSACTIONS, "find-hanging --max-transaction-timeout 0" + partition)).doesNotContain(topic);
      tool(TRANSACTIONS, "abort --start-offset 0" + partition);
      eventually()
          .untilAsserted(() -> assertThat(tool(TRANSACTIONS, "describe-producers" + partition)).endsWith("None"));
      tool(TRANSACTIONS, "forceTerminateTransaction --transactionalId " + group);
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    assertThat(cluster.readCommitted(topic)).map(record -> record.value()).doesNotContain("open");
  }

  /** Replicates partition 0 to all brokers. With one broker, the assignment stays the same. */
  private void reassignment() throws Exception {
    List<Integer> brokers = cluster.brokers();
    String brokerList = String.join(",", brokers.stream().map(String::valueOf).toList());
    Path topics = Files.writeString(directory.resolve("topics.json"), """
        {"version": 1, "topics": [{"topic": "%s"}]}""".formatted(topic));
    assertThat(
        tool(REASSIGN, "--generate --topics-to-move-json-file %s --broker-list %s".formatted(topics, brokerList)))
        .contains("Proposed partition reassignment");
    Path plan = Files.writeString(directory.resolve("plan.json"), """
        {"version": 1, "partitions": [{"topic": "%s", "partition": 0, "replicas": %s}]}""".formatted(topic, brokers));
    if (brokers.size() > 1) {
      cancelledReassignment(plan);
    }
    assertThat(tool(REASSIGN, "--execute --throttle 1000000 --reassignment-json-file " + plan))
        .contains("throttle limit was set to 1000000", "Successfully started");
    eventually().untilAsserted(() -> assertThat(tool(REASSIGN, "--verify --reassignment-json-file " + plan))
        .contains(topic + "-0 is completed"));
    assertThat(tool(REASSIGN, "--list")).contains("No partition reassignments found");
    assertThat(tool(TOPICS, "--describe --topic " + topic)).contains("Replicas: " + brokerList);
    awaitNoThrottles();
  }

  /** A rate of 0 keeps Ottla's reassignment in progress. Kafka may complete it before it is cancelled. */
  private void cancelledReassignment(Path plan) throws IOException {
    assertThat(tool(REASSIGN, "--execute --throttle 0 --reassignment-json-file " + plan))
        .contains("Successfully started");
    eventually().untilAsserted(() -> assertThat(tool(CONFIGS, "--describe --entity-type brokers"))
        .contains("leader.replication.throttled.rate=0", "follower.replication.throttled.rate=0"));
    eventually().untilAsserted(() -> assertThat(tool(CONFIGS, "--describe --topic " + topic))
        .contains("leader.replication.throttled.replicas=0:", "follower.replication.throttled.replicas=0:"));
    assertThat(tool(REASSIGN, "--cancel --reassignment-json-file " + plan)).contains("Clearing broker-level throttles");
    eventually().untilAsserted(() -> assertThat(tool(REASSIGN, "--list")).doesNotContain(topic));
    awaitNoThrottles();
  }

  private void awaitNoThrottles() {
    eventually().untilAsserted(() -> assertThat(
        tool(CONFIGS, "--describe --entity-type brokers") + tool(CONFIGS, "--describe --topic " + topic))
        .doesNotContain("replication.throttled"));
  }

  private void cluster() throws Exception {
    assertThat(tool("LogDirsCommand", "--describe --topic-list " + topic))
        .containsPattern("\"partition\":\"" + topic + "-0\",\"size\":[1-9]");
    assertThat(tool("MetadataQuorumCommand", "describe --status")).containsPattern("LeaderId: \\d")
        .containsPattern("HighWatermark: [1-9]");
    assertThat(tool("MetadataQuorumCommand", "describe --replication")).containsPattern("\\d Leader");
    assertThat(tool("BrokerApiVersionsCommand", "")).contains("Produce(0): 0 to");
  }

  private void acls() throws IOException {
    String acl = "--allow-principal User:alice --operation Read --topic " + topic;
    String listed = "principal=User:alice, host=*, operation=READ, permissionType=ALLOW";
    tool("AclCommand", "--add " + acl);
    eventually().untilAsserted(() -> assertThat(tool("AclCommand", "--list --topic " + topic)).contains(listed));
    tool("AclCommand", "--remove --force " + acl);
    eventually().untilAsserted(() -> assertThat(tool("AclCommand", "--list --topic " + topic)).doesNotContain(listed));
  }

  private void deletion() throws IOException {
    assertThat(tool(GROUPS, "--delete --group " + group)).contains("was successful");
    tool(TOPICS, "--delete --topic " + topic);
    eventually().untilAsserted(() -> assertThat(tool(TOPICS, "--list")).doesNotContain(topic));
  }

  /** Runs a tool that must succeed, and returns its output. */
  private String tool(String mainClass, String arguments) throws IOException {
    String output = " " + execute(mainClass, arguments);
    assertThat(output).as("output and exit status of %s %s", mainClass, arguments).endsWith(" 0");
    return output.substring(0, output.length() - 1).strip();
  }

  /** Returns a tool's output followed by its exit status, with each run of whitespace replaced by one space. */
  private String execute(String mainClass, String arguments) throws IOException {
    List<String> lines = tools.execute("org.apache.kafka.tools." + mainClass, "--bootstrap-server", cluster.servers(),
        arguments);
    return String.join(" ", lines).replaceAll("\\s+", " ").strip();
  }
}
