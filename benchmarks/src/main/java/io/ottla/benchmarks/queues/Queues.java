package io.ottla.benchmarks.queues;

import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.report.Table;
import java.util.List;

/** The messages per second that workers receive and acknowledge. */
public final class Queues {
  private static final int BATCH = 100;
  private static final int KEYS = 1_000;

  private Queues() {
  }

  public static Table besideKafka(Lab lab) throws Exception {
    Table table = Table.besideKafka();
    WorkQueue http = new HttpQueue(lab.ottla().urls(), new Backlog(lab.ottla(), 0), "none");
    WorkQueue kafka = lab.rival() instanceof OttlaCluster baseline
        ? new HttpQueue(baseline.urls(), new Backlog(baseline, 0), "none")
        : new ShareGroup(new Backlog(lab.rival(), 0), ShareGroup.Mode.SYNC);
    compare(lab, table, "Queue over HTTP, batches of 100", BATCH, 0.3, http, kafka);
    compare(lab, table, "Queue over HTTP, single messages", 1, 0.1, http, kafka);
    compare(lab, table, "Share consumer, batches of 100", BATCH, 0.3,
        new ShareGroup(new Backlog(lab.ottla(), 0), ShareGroup.Mode.DEFAULT),
        new ShareGroup(new Backlog(lab.rival(), 0), ShareGroup.Mode.DEFAULT));
    return table;
  }

  public static Table ordered(Lab lab) throws Exception {
    OttlaCluster ottla = lab.ottla();
    Table table = new Table("Workload", "Ordered by key", "Unordered", "Ratio");
    compare(lab, table, "Queue over HTTP, batches of 100 with 1,000 keys", BATCH, 0.2,
        new HttpQueue(ottla.urls(), new Backlog(ottla, KEYS), "key"),
        new HttpQueue(ottla.urls(), new Backlog(ottla, KEYS), "none"));
    return table;
  }

  private static void compare(Lab lab, Table table, String title, int batch, double warmupShare, WorkQueue subject,
      WorkQueue baseline) throws Exception {
    Rounds<Rate> rounds = lab.alternate(title, warmupShare,
        List.of(new QueueThroughput(lab, subject, batch), new QueueThroughput(lab, baseline, batch)));
    table.compare(title + " (messages/s)", rounds.higherIsBetter(Rate::perSecond));
  }
}
