package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.report.Table;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** The committed transactions per second of Kafka's Java producer on both systems, and of Ottla's atomic writes. */
public final class Transactions {
  private Transactions() {
  }

  public static Table measure(Lab lab) throws Exception {
    List<TransactionLoad> loads = new ArrayList<>();
    for (Cluster cluster : List.of(lab.ottla(), lab.rival())) {
      loads.add(new TransactionLoad(cluster, TransactionClient.Java::new));
      if (cluster instanceof OttlaCluster ottla) {
        List<URI> urls = ottla.urls();
        loads.add(new TransactionLoad(ottla,
            (topic, number) -> new TransactionClient.Http(urls.get(number % urls.size()), topic.name())));
      }
    }
    Table table = Table.besideKafka("p50 latency, Ottla / Kafka (ms)");
    for (int producers : List.of(16, 1)) {
      String clients = producers + (producers == 1 ? " client" : " clients");
      Rounds<TransactionLoad.Run> rounds = lab.alternate("Transactions, " + clients, producers == 1 ? 0 : 0.25,
          loads.stream().<Trial<TransactionLoad.Run>>map(load -> seconds -> load.run(producers, seconds)).toList());
      List<String> titles = List.of("Transactions of 2 records, ", "HTTP atomic writes of 2 records, ");
      for (int side = 0; side < titles.size(); side++) {
        Rounds<TransactionLoad.Run> pair = rounds.pair(side, Math.min(titles.size() + side, loads.size() - 1));
        table.compare(titles.get(side) + clients + " (commits/s)",
            pair.higherIsBetter(run -> run.rate().perSecond()),
            pair.medians(run -> run.latency().p50()));
      }
    }
    loads.forEach(TransactionLoad::verify);
    return table;
  }
}
