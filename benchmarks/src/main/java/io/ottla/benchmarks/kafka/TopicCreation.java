package io.ottla.benchmarks.kafka;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/** The duration of one CreateTopics request with many topics. */
public final class TopicCreation {
  private static final int PARTITIONS = 3;

  private record Seconds(double response, double usable) {}

  private TopicCreation() {
  }

  public static Table measure(Lab lab) throws Exception {
    int count = lab.options().size(100);
    Cluster ottla = lab.ottla();
    Cluster kafka = lab.rival();
    Rounds<Seconds> rounds =
        lab.alternate("Create topics", 0.02, List.of(_ -> run(lab, ottla, count), _ -> run(lab, kafka, count)));
    String title = "Create " + count + " topics, until ";
    String many = String.format(Locale.ROOT, "Create %,d topics once, until the response (s)", 10 * count);
    return Table.besideKafka().compare(title + "the response (s)", rounds.lowerIsBetter(Seconds::response))
        .compare(title + "all leaders respond (s)", rounds.lowerIsBetter(Seconds::usable))
        .row(many, Samples.format(run(lab, ottla, 10 * count).response()), "", "");
  }

  private static Seconds run(Lab lab, Cluster cluster, int count) throws Exception {
    List<String> names = Stream.generate(cluster::newTopicName).limit(count).toList();
    List<NewTopic> topics = names.stream().map(name -> new NewTopic(name, PARTITIONS, cluster.replicas())).toList();
    long start = System.nanoTime();
    Wait.result(cluster.admin().createTopics(topics).all());
    double response = Wait.secondsSince(start);
    cluster.awaitInSync(names);
    Seconds seconds = new Seconds(response, Wait.secondsSince(start));
    lab.settle(10); // The followers may still be creating their logs.
    Wait.result(cluster.admin().deleteTopics(names).all());
    lab.settle(10);
    return seconds;
  }
}
