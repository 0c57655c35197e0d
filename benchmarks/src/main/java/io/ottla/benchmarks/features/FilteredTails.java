package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.local.ClusterSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The rate at which one node delivers the matching {@link Orders} of a busy topic to live tails with filters. */
public final class FilteredTails {
  private static final int TAILS = 100;
  /** Each tail matches one order of each request. */
  private static final int ORDERS_PER_REQUEST = TAILS;
  /** Few enough that the tails stay near the end of the topic. */
  private static final int REQUESTS_PER_STEP = 24;

  private final OttlaCluster cluster;
  private final List<String> orders = Orders.values(ORDERS_PER_REQUEST).toList();

  private FilteredTails(OttlaCluster cluster) {
    this.cluster = cluster;
  }

  public static Table measure(Lab lab) throws Exception {
    lab.stopClusters();
    OttlaCluster cluster = lab.newOttla(ClusterSpec.combined(lab.options().basePort(), Map.of()), List.of("-Xmx1g"));
    cluster.start();
    FilteredTails tails = new FilteredTails(cluster);
    Rounds<Rate> rounds = lab.alternate("Filtered tails", 0.25,
        List.of(seconds -> tails.run(lab.options().size(TAILS), seconds), seconds -> tails.run(1, seconds)));
    lab.stopClusters();
    return new Table("Workload", "100 tails", "1 tail", "Ratio")
        .compare("Produce and filter 420 B (records/s)", rounds.higherIsBetter(Rate::perSecond));
  }

  private Rate run(int count, double seconds) throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try (Topic topic = cluster.createTopic(3, Map.of())) {
      List<BufferedReader> tails = new ArrayList<>();
      for (int order = 0; order < count; order++) {
        sockets.add(Tails.open(cluster.spec().brokers().getFirst(), topic.name(),
            "?filter=" + URLEncoder.encode("value.order = " + order, StandardCharsets.UTF_8)));
        tails.add(Tails.skipTo(Tails.CAUGHT_UP, sockets.getLast()));
      }
      return Rate.repeat(seconds, () -> Rate.of(cluster, () -> step(topic, tails)));
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /** Produces some requests, and returns their number of records when each tail has received its own. */
  private long step(Topic topic, List<BufferedReader> tails) throws IOException {
    long records = HttpLoad.post(cluster.urls(), "/topics/" + topic.name() + "/records", orders,
        sent -> sent < REQUESTS_PER_STEP * ORDERS_PER_REQUEST);
    for (int order = 0; order < tails.size(); order++) {
      for (long left = records / ORDERS_PER_REQUEST; left > 0; left--) {
        Tails.skipTo("{\"order\":" + order + ",", tails.get(order));
      }
    }
    return records;
  }
}
