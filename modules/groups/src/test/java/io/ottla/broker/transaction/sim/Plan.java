package io.ottla.broker.transaction.sim;

import java.util.Random;

/**
 * The parameters of one run, which the seed determines.
 *
 * @param lossPercent the share of requests, and of responses, that the network drops
 * @param latePercent the share of requests that arrive long after their timeout
 * @param repeatPercent the share of requests that arrive twice
 * @param faultMs the mean time between two faults of the replicas
 * @param thinkMs the mean time between two transactions of a client
 * @param timeoutMs the transaction timeout
 */
record Plan(int lossPercent, int latePercent, int repeatPercent, int faultMs, int thinkMs, int timeoutMs,
    int segmentBytes) {

  static Plan of(Random random) {
    return new Plan(random.nextInt(5), 1 + random.nextInt(6), 1 + random.nextInt(10), 20 + random.nextInt(80),
        10 + random.nextInt(60), 100 + random.nextInt(300), 300 + random.nextInt(1_500));
  }
}
