package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Producer;

/** An idempotent producer without transactions, whose records lie between those of the transactions. */
final class PlainProducer {
  private final Cluster cluster;
  private final Producer producer;
  private final int[] sequences = new int[DataLeaders.PARTITIONS];

  PlainProducer(Cluster cluster) {
    this.cluster = cluster;
    this.producer = new Producer(cluster.transactions.newProducerId(true), (short) 0);
  }

  /** Sends batches until the faults end. After a failure, a producer with a new id takes over. */
  void send() {
    World world = cluster.world;
    SimTransaction write = cluster.history.begin(producer, true);
    SimBatch batch = cluster.history.newBatch(write, world.random.nextInt(DataLeaders.PARTITIONS), sequences);
    cluster.write(batch, cluster.leaders.append(batch), ok -> {
      write.acknowledged = ok;
      if (world.isFaulty()) {
        world.after(world.about(20), (ok ? this : new PlainProducer(cluster))::send);
      }
    });
  }
}
