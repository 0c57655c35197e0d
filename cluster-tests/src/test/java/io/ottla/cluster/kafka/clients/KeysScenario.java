package io.ottla.cluster.kafka.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.Http;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Checks the advice in docs/reference/kafka-protocol.md#keys-and-partitioners. A record's value names its producer. */
final class KeysScenario {
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(n -> "user-" + n).toList();

  private final Observer cluster;
  private final String topic = KafkaTarget.uniqueName("keys");

  private KeysScenario(Observer cluster) {
    this.cluster = cluster;
  }

  static void run(Observer cluster, String restUrl, Path directory) throws Exception {
    ClientPackage.KCAT.require();
    var scenario = new KeysScenario(cluster);
    cluster.create(scenario.topic, 6);
    cluster.produce(KEYS.stream().map(key -> new ProducerRecord<>(scenario.topic, key, "java")).toList());
    scenario.post(restUrl, "?text_keys=false", "1");
    scenario.post(restUrl, "", "2");
    scenario.kcat(directory, "default");
    scenario.kcat(directory, "murmur2", "-X", "partitioner=murmur2_random");

    Map<String, Map<String, Integer>> partitions = cluster.read(scenario.topic).stream().collect(
        Collectors.groupingBy(ConsumerRecord::value, Collectors.toMap(ConsumerRecord::key, ConsumerRecord::partition)));
    Map<String, Integer> java = partitions.get("java");
    assertThat(java).containsOnlyKeys(KEYS);
    assertThat(partitions.get("1")).containsOnlyKeys(KEYS.stream().map(key -> '"' + key + '"').toList());
    assertThat(partitions.get("2")).isEqualTo(java);
    assertThat(partitions.get("default")).containsOnlyKeys(KEYS).isNotEqualTo(java);
    assertThat(partitions.get("murmur2")).isEqualTo(java);
  }

  private void post(String restUrl, String query, String value) {
    String url = restUrl + "/topics/" + topic + query;
    String body = KEYS.stream().map(key -> "{\"key\":\"" + key + "\",\"value\":" + value + "}")
        .collect(Collectors.joining(",", "{\"records\":[", "]}"));
    Http.answered(url, new Http().post(url, "application/json", body, ClientProcess.LIMIT));
  }

  private void kcat(Path directory, String value, String... options) throws Exception {
    Path input = Files.write(directory.resolve(value), KEYS.stream().map(key -> key + ":" + value).toList(), UTF_8);
    List<String> command = new ArrayList<>(List.of("kcat", "-b", cluster.servers(), "-P", "-t", topic, "-K", ":"));
    command.addAll(List.of(options));
    try (var kcat = new ClientProcess("kcat-keys", new ProcessBuilder(command).redirectInput(input.toFile()))) {
      kcat.finish();
    }
  }
}
