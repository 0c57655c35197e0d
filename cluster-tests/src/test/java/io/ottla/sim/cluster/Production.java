package io.ottla.sim.cluster;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.UnflushedTailPolicy;
import io.ottla.broker.replica.LagCheckedLeader;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.StoredCopy;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What a run takes from production. An injected bug replaces one of these. */
class Production {
  static final Production AS_IT_IS = new Production();

  /** The control of a controller. */
  ClusterControl control(ControlSettings settings, RandomSource random) {
    return new ClusterControl(settings, random);
  }

  /** The cores of a broker's replicas. */
  SteppedBroker.Replicas replicas(SimCluster cluster, int brokerId) {
    return (id, log, highWatermark, settings, alarms) -> LagCheckedLeader.replica(id, log, highWatermark, settings,
        (kind, detail) -> cluster.checker().alarm(brokerId, kind, detail));
  }

  /** An empty disk. */
  MemoryDisk disk(UUID id) {
    return new MemoryDisk(id);
  }

  /** What a start does with records that may never have reached the disk. */
  UnflushedTailPolicy remains() {
    return UnflushedTailPolicy.COPY;
  }

  /** Whether followers force what they append before they fetch again. */
  boolean followersForce() {
    return true;
  }

  /** Whether a broker leaves a controller that answers, when its follower of the metadata wants another one. */
  boolean leavesController() {
    return true;
  }

  /** The page of the metadata log that a broker receives. */
  MetadataPage page(MetadataPage sent) {
    return sent;
  }

  /** The stored metadata that a starting broker reports. */
  @Nullable
  StoredCopy reported(ImageFile stored) {
    return new StoredCopy(ImageFile.NAME, stored.summary().version(), stored.checksum());
  }

  /** What a controller says to a heartbeat. */
  HeartbeatResponse heartbeat(HeartbeatResponse answer) {
    return answer;
  }

  /** Lets a broker's logs lose what is too old or too much. */
  void retain(SteppedBroker replicas) {
    replicas.retain();
  }

  /** A broker's clocks. */
  BrokerClock clock(MonotonicClock monotonic, LongSupplier wall, DirectoryState noted) {
    return new BrokerClock(monotonic, wall, List.of(noted));
  }

  /** Which of the unanswered calls of a connection, oldest first, an answer is sent for. */
  long answeredCall(long call, List<Long> unanswered) {
    return call;
  }

  /** Whether what was served on a broken connection is served again on the next one. */
  boolean repeatsAfterReconnect() {
    return false;
  }

  /**
   * What a leader counts of a follower's fetch.
   *
   * @param newest the newest fetch of that follower
   */
  FetchRequest counted(FetchRequest request, FetchRequest newest) {
    return request;
  }

  /** How far consumers may read; negative for as far as production lets them. */
  long readableEnd(SteppedBroker.Hosted hosted) {
    return -1;
  }
}
