package io.ottla.cluster.faults.tiered;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.kit.BucketLink;
import io.ottla.cluster.kit.TcpLink.Direction;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** An outage of the bucket for all brokers. */
abstract class BucketFault implements Fault {
  private static final String TARGET = "the bucket";

  static final class BucketHangs extends BucketFault {
    /** Outlasts the timeout of one attempt, so that brokers give up on requests that still take effect. */
    @Override
    long start(BucketLink link, Random random) {
      link.hang(random.nextBoolean() ? Direction.FORTH : Direction.BACK);
      return 12_000;
    }
  }

  static final class BucketFails extends BucketFault {
    @Override
    long start(BucketLink link, Random random) {
      link.fail();
      return 4_000L + random.nextInt(4_000);
    }
  }

  /** Starts the outage, and returns its duration in milliseconds. */
  abstract long start(BucketLink link, Random random);

  @Override
  public Optional<Active> inject(FaultContext context) {
    if (context.active().stream().anyMatch(fault -> fault.target().equals(TARGET))) {
      return Optional.empty();
    }
    BucketLink link = context.cluster().bucketLink();
    return Optional.of(new Active(List.of(), TARGET, start(link, context.random()), () -> {
      link.heal();
      context.run().workload(TieredWorkload.class).orElseThrow().expectUploads();
    }));
  }

  @Override
  public boolean appliesTo(CheckedRun run) {
    return run.workload(TieredWorkload.class).isPresent();
  }

  @Override
  public boolean keepsProcesses() {
    return true;
  }
}
