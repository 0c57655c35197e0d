package io.ottla.benchmarks.features;

import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.report.Table;
import java.net.URI;
import java.util.List;

/** The committed transactions per second of Kafka's Java producer on both systems, and of Ottla's atomic writes. */
public final class Transactions {
  private Transactions() {
  }

  public static Table measure(Lab lab) throws Exception {
    List<URI> urls = lab.ottla().urls();
    List<TransactionLoad> loads = List.of(new TransactionLoad(lab.ottla(), TransactionClient.Java::new),
        new TransactionLoad(lab.ottla(),
            (topic, number) -> new TransactionClient.Http(urls.get(number % urls.size()), topic.name())),
        new TransactionLoad(lab.kafka(), TransactionClient.Java::new));
    Table table = Table.besideKafka("p50 latency, Ottla / Kafka (ms)");
    for (int producers : List.of(16, 1)) {
      String clients = producers + (producers == 1 ? " client" : " clients");
      Rounds<TransactionLoad.Run> rounds = lab.alternate("Transactions, " + clients, producers == 1 ? 0 : 0.25,
          loads.stream().<Trial<TransactionLoad.Run>>map(load -> seconds -> load.run(producers, seconds)).toList());
      List<String> titles = List.of("Transactions of 2 records, ", "HTTP atomic writes of 2 records, ");
      for (int side = 0; side < titles.size(); side++) {
        table.compare(titles.get(side) + clients + " (commits/s)",
            rounds.higherIsBetter(side, run -> run.rate().perSecond()),
            rounds.medians(side, run -> run.latency().p50()));
      }
    }
    loads.forEach(TransactionLoad::verify);
    return table;
  }
}
