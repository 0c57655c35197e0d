package io.ottla.controller.http.inbound;

import io.ottla.common.config.Role;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.controller.formation.PeerIdentity;
import io.ottla.controller.formation.PrepareResponse;
import io.ottla.controller.formation.Proposal;
import io.ottla.controller.http.FormationWire;
import io.ottla.controller.http.RaftJson;
import io.ottla.controller.http.RaftPaths;
import io.ottla.controller.raft.Envelope;
import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.FormationRunner;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The endpoints that controllers call on each other: Raft messages and cluster bootstrap. */
final class RaftEndpoints {
  private static final int MAX_BODY_BYTES = 64 * 1024 * 1024;
  private static final int MAX_FORMATION_BYTES = 1024 * 1024;
  private static final long TIMEOUT_MS = 5_000;

  private final ControllerHost host;

  RaftEndpoints(ControllerHost host) {
    this.host = host;
  }

  private interface Reader {
    RaftMessage.Request read(byte[] body) throws IOException;
  }

  void addTo(ControllerRoutes routes) {
    raft(routes, RaftPaths.PRE_VOTE, RaftJson::readPreVote);
    raft(routes, RaftPaths.VOTE, RaftJson::readVote);
    raft(routes, RaftPaths.APPEND, RaftJson::readAppend);
    raft(routes, RaftPaths.INSTALL_SNAPSHOT, RaftJson::readSnapshot);
    raft(routes, RaftPaths.TIMEOUT_NOW, RaftJson::readTimeoutNow);
    raft(routes, RaftPaths.OBSERVE, RaftJson::readObserve);
    routes.always("GET", RaftPaths.IDENTITY, (_, out) -> InternalExchange.reply(out, identity()));
    routes.always("POST", RaftPaths.PREPARE, (in, out) -> InternalExchange.reply(out,
        prepare(InternalExchange.json(in, MAX_FORMATION_BYTES, FormationWire.Quorum.class))));
    routes.always("POST", RaftPaths.COMMIT, (in, out) -> InternalExchange.reply(out,
        commit(InternalExchange.json(in, MAX_FORMATION_BYTES, FormationWire.Quorum.class))));
  }

  private void raft(ControllerRoutes routes, String path, Reader reader) {
    routes.always("POST", path, (in, out) -> InternalExchange.reply(out,
        receive(InternalExchange.body(in, MAX_BODY_BYTES), InternalExchange.certified(in), reader)));
  }

  private byte[] receive(byte[] body, CertifiedNode caller, Reader reader) throws InterruptedException {
    RaftMessage.Request request;
    try {
      request = reader.read(body);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
    Envelope sent = request.envelope();
    if (request instanceof RaftMessage.ObserveRequest) {
      // a follower forwards this request to the leader on the sender's behalf
      caller.require(sent.clusterId(), Role.CONTROLLER);
    } else {
      caller.require(sent.clusterId(), Role.CONTROLLER, sent.from().nodeId());
    }
    Controller controller = host.controller();
    Optional<RaftMessage.Reply> reply = controller == null ? Optional.empty() : await(controller, request);
    if (reply.isEmpty()) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "this controller did not reply to the Raft message");
    }
    return RaftJson.write(reply.get());
  }

  private static Optional<RaftMessage.Reply> await(Controller controller, RaftMessage.Request request)
      throws InterruptedException {
    try {
      return controller.receive(request).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the Raft thread failed on a message", e.getCause());
    }
  }

  /** Returns this controller's identity. In a running cluster, it lists the current rather than the initial voters. */
  private FormationWire.Identity identity() {
    PeerIdentity identity = formation().identity();
    Controller controller = host.controller();
    ControllerStatus status = controller == null ? null : controller.status();
    return FormationWire.Identity.of(status == null || identity.clusterId() == null
        ? identity
        : identity.withVoters(status.quorum().voters()));
  }

  private FormationRunner formation() {
    FormationRunner formation = host.formation();
    if (formation == null) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "this controller is " + host.state().stage());
    }
    return formation;
  }

  private PrepareResponse prepare(FormationWire.Quorum quorum) throws InterruptedException {
    Proposal proposal = proposal(quorum);
    return MetadataLevel.SUPPORTED.equals(quorum.metadataLevels())
        ? formation().onPrepare(proposal).orElseThrow(RaftEndpoints::stopping)
        : new PrepareResponse(false, "the coordinator runs a different version; bootstrap the cluster with the same "
            + "version on all controllers");
  }

  private FormationWire.Committed commit(FormationWire.Quorum quorum) throws InterruptedException {
    Proposal proposal = proposal(quorum);
    return new FormationWire.Committed(formation().onCommit(proposal).orElseThrow(RaftEndpoints::stopping));
  }

  private static OttlaException stopping() {
    return new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "this controller is stopping");
  }

  private static Proposal proposal(FormationWire.Quorum quorum) {
    try {
      return quorum.toProposal();
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }
}
