package io.ottla.cluster.kafka.clients;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The client libraries under test. Their programs accept the commands in cluster-tests/kafka-clients/README.md. */
enum TestClient {
  JAVA_2_1,
  JAVA_2_8,
  JAVA_4_CLASSIC,
  JAVA_4_KIP_848,
  KCAT,
  CONFLUENT_CLASSIC,
  CONFLUENT_KIP_848,
  KAFKAJS,
  KAFKA_PYTHON,
  SARAMA;

  /** Each program is compiled once, because a concurrent test may be loading its class files. */
  private static final Map<ClientPackage, ClientPackage> COMPILED = new ConcurrentHashMap<>();

  ClientProcess start(String servers) throws IOException {
    return new ClientProcess(name(), switch (this) {
      case JAVA_2_1 -> java(ClientPackage.JAVA_2_1, servers);
      case JAVA_2_8 -> java(ClientPackage.JAVA_2_8, servers);
      case JAVA_4_CLASSIC -> java(ClientPackage.KAFKA, servers, "classic");
      case JAVA_4_KIP_848 -> java(ClientPackage.KAFKA, servers, "consumer");
      case CONFLUENT_CLASSIC -> new ProcessBuilder(python(), program("confluent_client.py"), servers, "classic");
      case CONFLUENT_KIP_848 -> new ProcessBuilder(python(), program("confluent_client.py"), servers, "consumer");
      case KAFKA_PYTHON -> new ProcessBuilder(python(), program("kafka_python_client.py"), servers);
      case SARAMA -> new ProcessBuilder(ClientPackage.SARAMA.require().resolve("client").toString(), servers);
      case KCAT -> {
        ClientPackage.KCAT.require();
        yield new ProcessBuilder("bash", program("kcat_client.sh"), servers);
      }
      case KAFKAJS -> {
        var node = new ProcessBuilder("node", program("kafkajs_client.js"), servers);
        node.environment().put("NODE_PATH", ClientPackage.KAFKAJS.require().resolve("node_modules").toString());
        yield node;
      }
    });
  }

  /**
   * kafkajs needs plug-ins for the other codecs. Sarama 1.22 sends zstd in a Produce version that does not allow it.
   */
  List<String> codecs() {
    return switch (this) {
      case KAFKAJS -> List.of("gzip");
      case SARAMA -> List.of("gzip", "snappy", "lz4");
      default -> List.of("gzip", "snappy", "lz4", "zstd");
    };
  }

  boolean hasAdminCommands() {
    return this != KCAT;
  }

  /** Returns whether the client's program has the commands for transactions. */
  boolean hasTransactions() {
    return this != KCAT && this != KAFKA_PYTHON && this != SARAMA;
  }

  /** Sarama 1.22 sends only DescribeConfigs v0, which Kafka 4 has removed. */
  boolean describesSettings() {
    return hasAdminCommands() && this != SARAMA;
  }

  private static ProcessBuilder java(ClientPackage library, String... arguments) {
    return COMPILED.computeIfAbsent(library, _ -> library.compile("JavaClient")).java("JavaClient", arguments);
  }

  private static String python() {
    return ClientPackage.PYTHON.require().resolve("env/bin/python").toString();
  }

  private static String program(String file) {
    return ClientPackage.PROGRAMS.resolve(file).toString();
  }
}
