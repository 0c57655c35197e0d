package io.ottla.controller.http.inbound;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import io.ottla.controller.control.Migration;
import io.ottla.controller.formation.PeerIdentity;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the voters for the metadata levels that they support, and then lets the controller decide the migration. */
public final class Migrator {
  private static final Logger LOG = LoggerFactory.getLogger(Migrator.class);
  private static final long INTERVAL_MS = 500;

  private final ControllerHost host;
  private volatile boolean running;
  private long dueMs = Long.MIN_VALUE;
  private @Nullable String loggedObstacle;

  public Migrator(ControllerHost host) {
    this.host = host;
  }

  /** Starts an attempt if one is due. Must be called on the Raft thread, and does not block. */
  public void follow(Controller controller, ControllerStatus status, long nowMs) {
    if (status.active() && Migration.isPending(status.image()) && !running && nowMs >= dueMs) {
      dueMs = nowMs + INTERVAL_MS;
      running = true;
      NodeThreads.start("migration", () -> attempt(controller, status));
    }
  }

  private void attempt(Controller controller, ControllerStatus status) {
    try {
      if (controller.migrate(levels(host, status, status.quorum().voters().voters())).join()) {
        LOG.info("event=metadata_migrated from_level={}", status.image().level());
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof OttlaException rejection && rejection.code() == ErrorCode.UNSUPPORTED_LEVEL)) {
        LOG.debug("event=migration_deferred reason=\"{}\"", e.getMessage());
      } else if (!Objects.equals(rejection.getMessage(), loggedObstacle)) {
        loggedObstacle = rejection.getMessage();
        LOG.warn("event=migration_waiting reason=\"{}\"", loggedObstacle);
      }
    } finally {
      running = false;
    }
  }

  /** Queries controllers for the metadata levels that they support, which the metadata log does not record. Blocks. */
  static List<Node> levels(ControllerHost host, ControllerStatus status, List<Voter> controllers) {
    return controllers.stream().map(one -> new Node(one.key().nodeId(), "controller",
        one.key().equals(status.quorum().self())
            ? MetadataLevel.SUPPORTED
            : host.identity(one).map(PeerIdentity::levels).orElse(null)))
        .toList();
  }
}
