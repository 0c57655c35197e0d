package io.ottla.sim.cluster;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.UnflushedTailPolicy;
import io.ottla.broker.replica.ReplicaBug;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlBug;
import io.ottla.controller.control.ControlSettings;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** Every injected bug as a production that has it. */
final class InjectedClusterBugs {
  private InjectedClusterBugs() {
  }

  static Stream<Named<Production>> all() {
    String wanted = System.getProperty("ottla.sim.bug", "");
    return Stream.of(replicas(), controls(), drivers()).flatMap(bugs -> bugs)
        .filter(bug -> bug.getName().contains(wanted));
  }

  private static Stream<Named<Production>> replicas() {
    return Arrays.stream(ReplicaBug.values()).map(bug -> Named.of(bug.name(), new Production() {
      @Override
      SteppedBroker.Replicas replicas(SimCluster cluster, int brokerId) {
        return (id, log, highWatermark, settings, alarms) -> bug.make(id, log, highWatermark, settings,
            (kind, detail) -> cluster.checker().alarm(brokerId, kind, detail));
      }

      @Override
      boolean followersForce() {
        return bug != ReplicaBug.FOLLOWER_ACKNOWLEDGES_BEFORE_FLUSH;
      }
    }));
  }

  private static Stream<Named<Production>> controls() {
    return Arrays.stream(ControlBug.values()).map(bug -> Named.of(bug.name(), new Production() {
      @Override
      ClusterControl control(ControlSettings settings, RandomSource random) {
        return bug.control(settings, random);
      }
    }));
  }

  private static Stream<Named<Production>> drivers() {
    return Stream.of(Named.of("RETENTION_PASSES_HIGH_WATERMARK", new Production() {
      @Override
      void retain(SteppedBroker replicas) {
        replicas.hosted().stream().filter(one -> one.replica().leader() != null)
            .forEach(one -> one.log().deletion().raiseLogStart(one.log().logEndOffset(), one.log().logEndOffset()));
      }
    }), Named.of("RETENTION_TRUSTS_THE_WALL_CLOCK", new Production() {
      @Override
      BrokerClock clock(MonotonicClock monotonic, LongSupplier wall, DirectoryState noted) {
        return new BrokerClock(monotonic, wall, List.of(noted)) {
          @Override
          public TimeInterval now() {
            return TimeInterval.exactly(wall.getAsLong());
          }
        };
      }
    }), Named.of("RECORDS_GET_THE_WALL_CLOCKS_TIME", new Production() {
      @Override
      BrokerClock clock(MonotonicClock monotonic, LongSupplier wall, DirectoryState noted) {
        return new BrokerClock(monotonic, wall, List.of(noted)) {
          @Override
          public long forRecords() {
            return wall.getAsLong();
          }
        };
      }
    }), Named.of("LEADER_EPOCHS_ARE_NOT_FLUSHED", new Production() {
      @Override
      MemoryDisk disk(UUID id) {
        MemoryDisk disk = new MemoryDisk(id);
        disk.doesNotForce("leader-epoch-checkpoint");
        return disk;
      }
    }), Named.of("FILES_OF_NEW_LOGS_ARE_NOT_FLUSHED", new Production() {
      @Override
      MemoryDisk disk(UUID id) {
        MemoryDisk disk = new MemoryDisk(id);
        disk.forgetsNewFiles();
        return disk;
      }
    }), Named.of("JOURNAL_IS_NOT_FLUSHED", new Production() {
      @Override
      MemoryDisk disk(UUID id) {
        MemoryDisk disk = new MemoryDisk(id);
        disk.doesNotForceJournal();
        return disk;
      }
    }), Named.of("UNFLUSHED_TAIL_IS_FLUSHED_IN_PLACE", new Production() {
      @Override
      UnflushedTailPolicy remains() {
        return UnflushedTailPolicy.FLUSH;
      }
    }), Named.of("BROKERS_STAY_WITH_A_CONTROLLER_WITHOUT_LEADER", new Production() {
      @Override
      boolean leavesController() {
        return false;
      }
    }), Named.of("PAUSED_BROKER_TRUSTS_STALE_METADATA", new Production() {
      @Override
      HeartbeatResponse heartbeat(HeartbeatResponse answer) {
        return new HeartbeatResponse(answer.fenced(), answer.shouldShutdown(), answer.caughtUp(), answer.term(), 0,
            answer.clocks());
      }
    }), Named.of("CONFIRMATIONS_OF_OLDER_CONNECTIONS_COUNT", new Production() {
      @Override
      FetchRequest counted(FetchRequest request, FetchRequest newest) {
        return request.requestSeq() == newest.requestSeq() ? request : OlderFetch.asIfNew(request, newest);
      }
    }), Named.of("PUSHES_HAVE_NO_WINDOW", new Production() {
      @Override
      FetchRequest counted(FetchRequest request, FetchRequest newest) {
        return new FetchRequest(request.clusterId(), request.brokerId(), request.brokerEpoch(), request.requestSeq(),
            request.maxWaitMs(), request.minBytes(), Integer.MAX_VALUE, request.partitions(), request.session(),
            request.copyBytes(), request.declinesConsumers());
      }
    }), Named.of("REQUESTS_ARE_SERVED_AGAIN_AFTER_A_RECONNECT", new Production() {
      @Override
      boolean repeatsAfterReconnect() {
        return true;
      }
    }), Named.of("RESPONSES_GO_TO_THE_OLDEST_REQUEST", new Production() {
      @Override
      long answeredCall(long call, List<Long> unanswered) {
        return unanswered.isEmpty() ? call : unanswered.getFirst();
      }
    }), Named.of("READS_REACH_THE_LOG_END", new Production() {
      @Override
      long readableEnd(SteppedBroker.Hosted hosted) {
        return hosted.log().logEndOffset();
      }
    }));
  }
}
