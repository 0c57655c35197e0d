package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.load.KafkaLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The produce rate of a topic with full validation, beside that of an untyped topic. */
public final class TypedTopics {
  private static final Map<String, String> TYPED = Map.of("value.schema.validation", "full");
  private static final int SAMPLES = 1_000;
  private static final int RECORDS_PER_REQUEST = 100;
  /** The schema of {@link Orders}. */
  private static final String ORDER = """
      {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"order","type":"long"},
      {"name":"customer","type":"int"},{"name":"created","type":{"type":"long","logicalType":"timestamp-millis"}},
      {"name":"paid","type":"boolean"},{"name":"currency","type":"string"},
      {"name":"address","type":{"type":"record","name":"Address","fields":[{"name":"street","type":"string"},
      {"name":"city","type":"string"},{"name":"country","type":"string"}]}},
      {"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
      {"name":"sku","type":"string"},{"name":"quantity","type":"int"},{"name":"price","type":"double"}]}}},
      {"name":"channel","type":"string"},{"name":"note","type":["null","string"],"default":null}]}""";

  private final OttlaCluster cluster;

  private TypedTopics(OttlaCluster cluster) {
    this.cluster = cluster;
  }

  public static Table measure(Lab lab) throws Exception {
    TypedTopics topics = new TypedTopics(lab.ottla());
    Table table = new Table("Workload", "Typed", "Untyped", "Ratio");
    List<byte[]> values = topics.encodedOrders();
    try (KafkaLoad typed = topics.load(TYPED, values);
        KafkaLoad untyped = topics.load(Map.of(), values)) {
      String title = "Java producer, " + values.getFirst().length + " B of Avro (records/s)";
      table.compare(title, lab.<Rate>alternate(title, List.of(typed::stream, untyped::stream))
          .higherIsBetter(Rate::perSecond));
      title = "HTTP produce 100 × 420 B of JSON, 8 clients (records/s)";
      table.compare(title, lab.alternate(title, List.of(topics.post(typed.topic()), topics.post(untyped.topic())))
          .higherIsBetter(Rate::perSecond));
    }
    return table;
  }

  /** Lets a broker encode the orders. An ID is the same in every subject, so every typed topic accepts the result. */
  private List<byte[]> encodedOrders() throws Exception {
    List<byte[]> values = new ArrayList<>();
    try (Topic topic = createTopic(TYPED);
        HttpConnection connection = new HttpConnection(cluster.urls().getFirst())) {
      connection.request("POST", "/topics/" + topic.name() + "/partitions/0/records",
          Orders.values(SAMPLES).collect(Collectors.joining(",", "[", "]")));
      topic.readAll(record -> values.add(record.value())).expect(SAMPLES);
    }
    return values;
  }

  private Topic createTopic(Map<String, String> settings) throws IOException {
    Topic topic = cluster.createTopic(Topic.PARTITIONS, settings);
    try (HttpConnection connection = new HttpConnection(cluster.urls().getFirst())) {
      connection.request("POST", "/subjects/" + topic.name() + "-value/versions",
          JsonDefaults.mapper().build().writeValueAsString(Map.of("schema", ORDER)));
    }
    return topic;
  }

  private KafkaLoad load(Map<String, String> settings, List<byte[]> values) throws IOException {
    Topic topic = createTopic(settings);
    return new KafkaLoad(topic, Map.of(),
        values.stream().map(value -> new ProducerRecord<byte[], byte[]>(topic.name(), value)).toList());
  }

  private Trial<Rate> post(Topic topic) {
    List<String> orders = Orders.values(RECORDS_PER_REQUEST).toList();
    return seconds -> {
      long deadline = Wait.deadline(seconds);
      return topic.measure(() -> HttpLoad.post(cluster.urls(), "/topics/" + topic.name() + "/records", orders,
          _ -> System.nanoTime() < deadline));
    };
  }
}
