import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The test client for every version of Kafka's Java client since 2.1. README.md describes the commands. The optional
 * second argument is the consumer's {@code group.protocol}.
 */
public final class JavaClient {
  private static String[] arguments;
  private static KafkaProducer<String, String> transactional;

  public static void main(String[] args) throws Exception {
    arguments = args;
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (AdminClient admin = AdminClient.create(settings())) {
      for (String line; (line = input.readLine()) != null;) {
        execute(admin, line.split(" "));
        System.out.println("done");
      }
    }
    if (transactional != null) {
      transactional.close();
    }
  }

  private static Map<String, Object> settings() {
    return new HashMap<>(Map.of("bootstrap.servers", arguments[0]));
  }

  private static void execute(AdminClient admin, String[] words) throws Exception {
    String name = words.length > 1 ? words[1] : "";
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    switch (words[0]) {
      case "create" ->
        admin.createTopics(List.of(new NewTopic(name, Integer.parseInt(words[2]), (short) 1))).all().get();
      case "partitions" -> {
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
          System.out.println(producer.partitionsFor(name).size());
        }
      }
      case "alter" -> alter(admin, resource, new ConfigEntry(words[2], words[3]));
      case "config" ->
        System.out.println(admin.describeConfigs(List.of(resource)).all().get().get(resource).get(words[2]).value());
      case "produce" -> produce(name, words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]));
      case "consume" -> consume(name, words[2], Integer.parseInt(words[3]));
      case "groups" -> admin.listConsumerGroups().all().get().forEach(group -> System.out.println(group.groupId()));
      case "delete" -> admin.deleteTopics(List.of(name)).all().get();
      case "init" -> init(name);
      case "begin" -> transactional.beginTransaction();
      case "send" ->
        transactional.send(record(name, Integer.valueOf(words[2]), "none", Integer.parseInt(words[3]))).get();
      case "offset" -> sendOffset(name, words[2], Long.parseLong(words[3]));
      case "commit" -> commit();
      case "abort" -> transactional.abortTransaction();
      default -> throw new IllegalArgumentException("Unknown command " + words[0]);
    }
  }

  /** Uses reflection, because 2.1 has only {@code alterConfigs} and 4.0 has only {@code incrementalAlterConfigs}. */
  private static void alter(AdminClient admin, ConfigResource resource, ConfigEntry entry) throws Exception {
    String method = "incrementalAlterConfigs";
    Object change;
    try {
      Class<?> type = Class.forName("org.apache.kafka.clients.admin.AlterConfigOp$OpType");
      change = List.of(type.getEnclosingClass().getConstructor(ConfigEntry.class, type)
          .newInstance(entry, type.getField("SET").get(null)));
    } catch (ClassNotFoundException e) {
      method = "alterConfigs";
      change = new Config(List.of(entry));
    }
    Object result = AdminClient.class.getMethod(method, Map.class).invoke(admin, Map.of(resource, change));
    ((KafkaFuture<?>) result.getClass().getMethod("all").invoke(result)).get();
  }

  private static void produce(String topic, String codec, int first, int count) throws Exception {
    Map<String, Object> settings = settings();
    settings.putAll(Map.of("compression.type", codec, "enable.idempotence", true, "acks", "all"));
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      List<Future<?>> results = new ArrayList<>();
      for (int n = first; n < first + count; n++) {
        results.add(producer.send(record(topic, null, codec, n)));
      }
      for (Future<?> result : results) {
        result.get();
      }
    }
  }

  private static ProducerRecord<String, String> record(String topic, Integer partition, String codec, int n) {
    var record = new ProducerRecord<>(topic, partition, "key-" + n, ("value-" + n + ".").repeat(200));
    record.headers().add("codec", codec.getBytes(UTF_8));
    return record;
  }

  private static void init(String id) {
    if (transactional != null) {
      transactional.close();
    }
    Map<String, Object> settings = settings();
    settings.put("transactional.id", id);
    transactional = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    transactional.initTransactions();
  }

  /** Uses reflection, because 2.1 takes only the group's name and 4.0 takes only {@code ConsumerGroupMetadata}. */
  private static void sendOffset(String topic, String name, long offset) throws Exception {
    Object group;
    try {
      group = Class.forName("org.apache.kafka.clients.consumer.ConsumerGroupMetadata").getConstructor(String.class)
          .newInstance(name);
    } catch (ClassNotFoundException e) {
      group = name;
    }
    KafkaProducer.class.getMethod("sendOffsetsToTransaction", Map.class, group.getClass()).invoke(transactional,
        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)), group);
  }

  private static void commit() {
    try {
      transactional.commitTransaction();
      System.out.println("committed");
    } catch (ProducerFencedException e) {
      System.out.println("fenced");
    }
  }

  private static void consume(String topic, String group, int count) {
    Map<String, Object> settings = settings();
    settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
    settings.put("isolation.level", "read_committed");
    if (arguments.length > 1) {
      settings.put("group.protocol", arguments[1]);
    }
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (count > 0) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          Header header = record.headers().lastHeader("codec");
          System.out.printf("%d %d %s %s=%s %s%n", record.partition(), record.offset(), record.key(), header.key(),
              new String(header.value(), UTF_8), record.value());
          count--;
        }
      }
      consumer.commitSync();
    }
  }
}
