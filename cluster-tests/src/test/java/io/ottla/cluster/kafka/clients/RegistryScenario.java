package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import tools.jackson.databind.JsonNode;

/** Exchanges records of each schema type between a registry client and plain HTTP, through a typed topic. */
final class RegistryScenario {
  /** The clients under test. Their programs are described in cluster-tests/kafka-clients/README.md. */
  enum Client {
    PYTHON,
    PYTHON_WITH_HEADER,
    CONFLUENT_JS,
    KAFKAJS;

    private ProcessBuilder command(String servers, String url) {
      if (this == PYTHON || this == PYTHON_WITH_HEADER) {
        return new ProcessBuilder(ClientPackage.PYTHON.require().resolve("env/bin/python").toString(),
            ClientPackage.PROGRAMS.resolve("registry_client.py").toString(), servers, url,
            this == PYTHON ? "prefix" : "header");
      }
      var node = new ProcessBuilder("node", ClientPackage.PROGRAMS.resolve("registry_client.js").toString(), servers,
          url, this == KAFKAJS ? "kafkajs" : "confluent");
      node.environment().put("NODE_PATH", ClientPackage.REGISTRY_JS.require().resolve("node_modules").toString());
      return node;
    }
  }

  private final Http http = new Http();
  private final Observer cluster;
  private final String url;
  private final ClientProcess client;

  private RegistryScenario(Observer cluster, String url, ClientProcess client) {
    this.cluster = cluster;
    this.url = url;
    this.client = client;
  }

  static void run(Client library, Observer cluster, String url) throws Exception {
    try (var client = new ClientProcess("registry-" + library, library.command(cluster.servers(), url))) {
      var scenario = new RegistryScenario(cluster, url, client);
      scenario.exchange("AVRO");
      scenario.exchange("JSON");
      if (library == Client.CONFLUENT_JS) {
        // This library serializes only messages of generated code.
        scenario.readProtobuf();
      } else {
        scenario.exchange("PROTOBUF");
      }
      client.finish();
    }
  }

  private void exchange(String type) throws Exception {
    String topic = createTypedTopic();
    client.execute("write", type, topic, 7, "rush");
    JsonNode record = get("/topics/" + topic + "/records?offset=earliest&format=auto&timeout=20000").path(0);
    assertThat(record.path("value")).as("%s", record).hasToString("{\"id\":7,\"note\":\"rush\"}");
    JsonNode version = get("/subjects/" + topic + "-value/versions/latest");
    assertThat(record.path("value_schema_id")).isEqualTo(version.get("id"));
    assertThat(version.path("schemaType").asString("AVRO")).isEqualTo(type);

    produce(topic);
    assertThat(client.execute("read", type, topic, 2)).containsExactly("7 rush", "8 later");
  }

  private void readProtobuf() throws Exception {
    String topic = createTypedTopic();
    register(topic, "PROTOBUF", "order.proto");
    produce(topic);
    assertThat(client.execute("read", "PROTOBUF", topic, 1)).containsExactly("8 later");
  }

  private String createTypedTopic() throws Exception {
    String topic = KafkaTarget.uniqueName("typed");
    cluster.admin()
        .createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("value.schema.validation", "full"))))
        .all().get();
    cluster.awaitTopic(topic);
    return topic;
  }

  private void register(String topic, String type, String file) throws IOException {
    String route = url + "/subjects/" + topic + "-value/versions";
    String schema = Files.readString(ClientPackage.PROGRAMS.resolve("schemas").resolve(file));
    Http.answered(route,
        http.send("POST", route, Map.of("schemaType", type, "schema", schema), Map.of(), ClientProcess.LIMIT));
  }

  private void produce(String topic) {
    String route = url + "/topics/" + topic + "/records";
    Http.answered(route, http.post(route, "application/json", "{\"id\":8,\"note\":\"later\"}", ClientProcess.LIMIT));
  }

  private JsonNode get(String path) {
    return http.getJson(url + path, ClientProcess.LIMIT);
  }
}
