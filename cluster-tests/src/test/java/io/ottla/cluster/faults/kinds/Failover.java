package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Kills each broker in turn, and thus every partition leader and coordinator. Every workload must make progress while
 * the broker is down. The fault then pauses a group coordinator for longer than its session.
 */
final class Failover implements Fault {
  @Override
  public Optional<Active> inject(FaultContext context) {
    CheckedRun run = context.run();
    run.awaitHealthy();
    run.whileAvailable(() -> {
      for (Node broker : context.shuffled(context.cluster().brokers())) {
        run.threads().surge();
        broker.kill();
        CheckedRun.log("killed " + broker);
        run.awaitProgress();
        broker.start();
        run.awaitHealthy();
      }
      Node coordinator = Objects.requireNonNullElse(context.cluster().leader("__consumer_offsets", 0),
          run.broker(context.random()));
      run.threads().surge();
      coordinator.pause();
      CheckedRun.log("paused " + coordinator);
      Waiting.pause(context.random().nextInt(4_000, 8_500));
      coordinator.resume();
      run.awaitProgress();
    });
    return Optional.of(new Active(List.of(), "each broker", 0, () -> {}));
  }

  @Override
  public Position position() {
    return Position.FIRST;
  }
}
