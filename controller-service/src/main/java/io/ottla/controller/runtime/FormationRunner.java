package io.ottla.controller.runtime;

import io.ottla.common.process.NodeThreads;
import io.ottla.controller.formation.Formation;
import io.ottla.controller.formation.Formation.FormationStatus;
import io.ottla.controller.formation.FormationPeers;
import io.ottla.controller.formation.PeerIdentity;
import io.ottla.controller.formation.PrepareResponse;
import io.ottla.controller.formation.Proposal;
import io.ottla.controller.raft.RaftIdentity;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats cluster bootstrap rounds until this controller belongs to a cluster. Peers' requests that write to disk run
 * on a dedicated platform thread, because HTTP threads are virtual and may be interrupted. The first failure on that
 * thread or in {@link #run} stops both.
 */
public final class FormationRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FormationRunner.class);
  private static final long RETRY_MS = 100;
  private static final long LEFT_OUT_RETRY_MS = 1_000;

  private final Formation formation;
  private final FormationPeers peers;
  private final FatalHandler fatal;
  private final ExecutorService disk = Executors
      .newSingleThreadExecutor(NodeThreads.daemons("formation-disk"));
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicBoolean failed = new AtomicBoolean();

  /**
   * @param fatal called at most once, before any response is sent, if a cluster bootstrap proposal or its commit could
   *     not be persisted
   */
  public FormationRunner(Formation formation, FormationPeers peers, FatalHandler fatal) {
    this.formation = formation;
    this.peers = peers;
    this.fatal = fatal;
  }

  /**
   * Blocks until this controller belongs to a cluster, and reports to {@code progress} whenever the reason for waiting
   * changes. Returns empty if the runner was closed first, or if a failure was reported to the fatal handler.
   *
   * @throws RuntimeException if the first failure occurs in this method; the fatal handler is not called, and the
   *     caller must stop the node
   */
  public Optional<RaftIdentity> run(Consumer<NodeState> progress) {
    try {
      return untilFormed(progress);
    } catch (Throwable e) { // the disk thread may have failed first, and only one failure is reported
      if (failed.compareAndSet(false, true)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private Optional<RaftIdentity> untilFormed(Consumer<NodeState> progress) {
    String lastReason = "";
    while (stopped.getCount() > 0) {
      FormationStatus status = formation.round(peers);
      switch (status) {
        case FormationStatus.Formed(RaftIdentity identity) -> {
          return Optional.of(identity);
        }
        case FormationStatus.Waiting(String reason) -> {
          if (!reason.equals(lastReason)) {
            LOG.info("event=formation_waiting reason=\"{}\"", reason);
            progress.accept(new NodeState(NodeState.Stage.FORMING, reason));
          }
          lastReason = reason;
          sleep(RETRY_MS);
        }
        case FormationStatus.LeftOut(String reason) -> {
          if (!reason.equals(lastReason)) {
            LOG.error("event=formation_left_out remedy=\"{}\"", reason);
            progress.accept(new NodeState(NodeState.Stage.LEFT_OUT, reason));
          }
          lastReason = reason;
          sleep(LEFT_OUT_RETRY_MS);
        }
      }
    }
    return Optional.empty();
  }

  private void sleep(long millis) {
    try {
      var _ = stopped.await(millis, TimeUnit.MILLISECONDS); // the caller's loop checks the latch
    } catch (InterruptedException e) {
      stopped.countDown();
    }
  }

  /** Returns the identity and bootstrap stage that this controller reports to its peers. */
  public PeerIdentity identity() {
    return formation.identity();
  }

  /**
   * Handles a bootstrap proposal, blocking until an acceptance is durable. Returns empty if the runner is closed.
   *
   * @throws IllegalStateException if the acceptance cannot be persisted, or after an earlier failure; no further
   *     proposal is accepted
   */
  public Optional<PrepareResponse> onPrepare(Proposal proposal) throws InterruptedException {
    return onDisk(() -> formation.onPrepare(proposal));
  }

  /**
   * Handles the commit of a bootstrap proposal, blocking until it is durable. Returns empty if the runner is closed.
   *
   * @throws IllegalStateException if the commit cannot be persisted, or after an earlier failure
   */
  public Optional<Boolean> onCommit(Proposal proposal) throws InterruptedException {
    return onDisk(() -> formation.onCommit(proposal));
  }

  private <T> Optional<T> onDisk(Callable<T> action) throws InterruptedException {
    try {
      return Optional.of(disk.submit(() -> callOrStopNode(action)).get());
    } catch (RejectedExecutionException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("cluster bootstrap cannot write to the controller's directory", e.getCause());
    }
  }

  /** Stops the node if the action fails. Runs on the disk thread, because the caller may no longer be waiting. */
  private <T> T callOrStopNode(Callable<T> action) throws Exception {
    try {
      return action.call();
    } catch (Throwable e) { // after any failure, this directory can no longer be trusted
      stopped.countDown();
      if (failed.compareAndSet(false, true)) {
        fatal.fatal(Thread.currentThread().getName(), e);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    stopped.countDown();
    disk.shutdown();
  }
}
