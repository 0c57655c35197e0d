package io.ottla.controller.http.inbound;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.QuorumMessages.ReadIndexResponse;
import io.ottla.common.wire.QuorumMessages.SnapshotResponse;
import io.ottla.common.wire.QuorumMessages.TopicsResponse;
import io.ottla.common.wire.QuorumMessages.TransferRequest;
import io.ottla.common.wire.QuorumMessages.TransferResponse;
import io.ottla.common.wire.QuorumMessages.VoterChangeRequest;
import io.ottla.common.wire.QuorumMessages.VoterChangeResponse;
import io.ottla.controller.http.FormationWire;
import io.ottla.controller.http.RaftPaths;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterChange;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints with which operators and brokers manage and query the quorum: voter changes, leadership transfer,
 * snapshots, and reads with an explicit consistency level.
 */
final class QuorumEndpoints {
  private static final int MAX_BODY_BYTES = 64 * 1024;
  private static final long TRANSFER_TIMEOUT_MS = 3_000;
  private static final long POLL_MS = 10;

  private final ControllerHost host;

  QuorumEndpoints(ControllerHost host) {
    this.host = host;
  }

  void addTo(ControllerRoutes routes) {
    routes.post(RaftPaths.ADD_VOTER, MAX_BODY_BYTES, VoterChangeRequest.class, this::addVoter);
    routes.post(RaftPaths.REMOVE_VOTER, MAX_BODY_BYTES, VoterChangeRequest.class, this::removeVoter);
    routes.post(RaftPaths.TRANSFER, MAX_BODY_BYTES, TransferRequest.class, this::transfer);
    routes.add("POST", RaftPaths.SNAPSHOT, (_, controller) -> snapshot(controller));
    routes.add("GET", RaftPaths.READ_INDEX, (_, controller) -> readIndex(controller));
    routes.add("GET", "/cluster/v1/topics", (in, controller) -> topics(in.getParameter("consistency"), controller));
    routes.always("GET", RaftPaths.STATE, (_, out) -> state(out));
  }

  private Object addVoter(VoterChangeRequest request, Controller controller) throws InterruptedException {
    Voter voter = observer(controller, request);
    return changed(controller, new VoterChange.Add(voter));
  }

  /**
   * Returns the observer to add as a voter, waiting for it if necessary. Observers announce themselves a few times per
   * second, so a newly elected leader may not know the observer yet.
   */
  private static Voter observer(Controller controller, VoterChangeRequest request) throws InterruptedException {
    long maxWaitMs = VoterChoice.maxWaitMs(controller.timings());
    for (long waited = 0;; waited += POLL_MS) {
      Optional<Voter> found = VoterChoice.toAdd(active(controller), request, waited >= maxWaitMs);
      if (found.isPresent()) {
        return found.get();
      }
      Thread.sleep(POLL_MS);
    }
  }

  private Object removeVoter(VoterChangeRequest request, Controller controller) throws InterruptedException {
    Voter voter = VoterChoice.toRemove(active(controller), request);
    return changed(controller, new VoterChange.Remove(voter.key()));
  }

  private static VoterChangeResponse changed(Controller controller, VoterChange change) throws InterruptedException {
    long index = ControllerRoutes.await(controller.changeVoters(change));
    ControllerStatus status = controller.status();
    return new VoterChangeResponse(index,
        status == null ? List.of() : FormationWire.members(status.quorum().voters().voters()));
  }

  /**
   * Transfers leadership, and succeeds only if the requested voter becomes leader. The Raft core runs one transfer at a
   * time, so a transfer to a different voter may already have been in progress.
   */
  private Object transfer(TransferRequest request, Controller controller) throws InterruptedException {
    QuorumReport before = active(controller);
    Integer wanted = request.nodeId();
    controller.transferLeadership(wanted == null ? null : VoterChoice.toLead(before, wanted));
    long maxWaitMs = Math.max(TRANSFER_TIMEOUT_MS, 2L * controller.timings().electionMinMs());
    for (long waited = 0;; waited += POLL_MS) {
      QuorumReport now = report(controller);
      ReplicaKey leader = now == null ? null : now.leader();
      if (now != null && leader != null && !leader.equals(before.self())) {
        return moved(leader, now.term(), wanted);
      }
      if (waited >= maxWaitMs) {
        throw notMoved(leader);
      }
      Thread.sleep(POLL_MS);
    }
  }

  private static TransferResponse moved(ReplicaKey leader, long term, @Nullable Integer wanted) {
    if (wanted != null && leader.nodeId() != wanted) {
      throw new OttlaException(ErrorCode.BUSY, "controller " + leader.nodeId() + " became the leader in "
          + "term " + term + " instead of controller " + wanted + "; retry the transfer");
    }
    return new TransferResponse(leader.nodeId(), term);
  }

  private static OttlaException notMoved(@Nullable ReplicaKey leader) {
    return leader == null
        ? new OttlaException(ErrorCode.INDETERMINATE,
            "this controller has resigned leadership but does not know the new leader yet")
        : new OttlaException(ErrorCode.BUSY, "this controller is still the leader: the chosen voter did not win the "
            + "election, or another leadership transfer was in progress; retry the transfer");
  }

  private static Object snapshot(Controller controller) throws InterruptedException {
    Controller.WrittenSnapshot written = ControllerRoutes.await(controller.snapshot());
    Snapshot snapshot = written.snapshot();
    return new SnapshotResponse(snapshot.id().lastIndex(), snapshot.id().lastTerm(), snapshot.sizeInBytes(),
        written.millis());
  }

  private static Object readIndex(Controller controller) throws InterruptedException {
    MetadataImage image = ControllerRoutes.await(controller.read());
    return new ReadIndexResponse(image.term(), image.index());
  }

  /** Lists the topics. The read is linearizable unless the client requests {@code consistency=stale}. */
  private Object topics(@Nullable String consistency, Controller controller) throws InterruptedException {
    boolean stale = "stale".equals(consistency);
    if (!stale && consistency != null && !consistency.equals("linearizable")) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "consistency=" + consistency + " must be linearizable or stale");
    }
    MetadataImage image = stale ? committed(controller) : ControllerRoutes.await(controller.read());
    return new TopicsResponse(controller.identity().clusterId(), image.term(), image.index(), !stale,
        image.topics().stream()
            .map(topic -> new TopicsResponse.Topic(topic.name(), topic.id(), topic.partitions().size())).toList());
  }

  private static MetadataImage committed(Controller controller) {
    ControllerStatus status = controller.status();
    return status == null ? MetadataImage.EMPTY : status.image();
  }

  /** Streams the metadata of the latest snapshot, for a broker whose next entry is no longer in the log. */
  private void state(HttpServletResponse out) throws IOException {
    Controller controller = host.controller();
    Snapshot snapshot = controller == null ? null : controller.snapshots().newest().orElse(null);
    if (controller == null || snapshot == null) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "this controller has no snapshot");
    }
    try (InputStream in = controller.snapshots().openState(snapshot.id())) {
      out.setStatus(200);
      out.setContentType("application/x-ndjson");
      out.setHeader("Ottla-Snapshot-Index", Long.toString(snapshot.id().lastIndex()));
      out.setHeader("Ottla-Snapshot-Term", Long.toString(snapshot.id().lastTerm()));
      out.setHeader("Ottla-Cluster-Id", controller.identity().clusterId());
      in.transferTo(out.getOutputStream());
    }
  }

  private static @Nullable QuorumReport report(Controller controller) {
    ControllerStatus status = controller.status();
    return status == null ? null : status.quorum();
  }

  private static QuorumReport active(Controller controller) {
    QuorumReport report = report(controller);
    if (report == null || !report.active()) {
      throw new OttlaException(ErrorCode.NOT_CONTROLLER, "this controller is not the active controller");
    }
    return report;
  }
}
