package io.ottla.broker.remote.store;

import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A group commit for remote logs: the commits that arrive while a request is in flight share the next request. Each
 * caller must have at most one commit for each partition in flight. Thread-safe.
 */
public final class RemoteCommits {
  private static final Duration IMAGE_TIMEOUT = Duration.ofSeconds(10);

  public enum Kind {
    COMMITTED,
    /** The commit can no longer take effect. An earlier attempt whose response was lost may have taken effect. */
    REJECTED,
    /** The commit may have taken effect, or may do so later. It is safe to retry the same commit. */
    UNKNOWN
  }

  /** Unless the kind is UNKNOWN, this broker's image includes the state in which the controller decided. */
  public record Outcome(Kind kind, String message) {
    public static final Outcome COMMITTED = new Outcome(Kind.COMMITTED, "");
  }

  private record Waiting(Commit commit, CompletableFuture<Outcome> outcome) {}

  private final BrokerView view;
  private final Supplier<ControllerCalls> controllers;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private boolean sending;

  public RemoteCommits(BrokerView view, Supplier<ControllerCalls> controllers) {
    this.view = view;
    this.controllers = controllers;
  }

  /** Blocks until the commit has an outcome. */
  public Outcome commit(Commit commit) {
    return submit(commit).join();
  }

  /** Returns a future that never fails. Its callbacks run on the sender's thread, and must not block. */
  public synchronized CompletableFuture<Outcome> submit(Commit commit) {
    Waiting entry = new Waiting(commit, new CompletableFuture<>());
    waiting.add(entry);
    if (!sending) {
      sending = true;
      NodeThreads.startVirtual("ottla-remote-commits", this::sendAll);
    }
    return entry.outcome();
  }

  private synchronized List<Waiting> nextBatch() {
    List<Waiting> batch = new ArrayList<>();
    while (!waiting.isEmpty() && batch.size() < CommitRemoteLogsRequest.MAX_COMMITS) {
      batch.add(waiting.remove());
    }
    sending = !batch.isEmpty();
    return batch;
  }

  private void sendAll() {
    for (List<Waiting> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      List<Outcome> outcomes = send(batch.stream().map(Waiting::commit).toList());
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).outcome().complete(outcomes.get(i));
      }
    }
  }

  private List<Outcome> send(List<Commit> commits) {
    String problem = "This broker has not received the controller's decision in its metadata.";
    try {
      CommitRemoteLogsResponse response =
          controllers.get().administer(new CommitRemoteLogsRequest(view.brokerId(), view.brokerEpoch(), commits), null);
      if (view.awaitIndex(response.metadataIndex(), IMAGE_TIMEOUT)) {
        return response.results().stream().map(RemoteCommits::outcomeOf).toList();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      // Even if this request had no effect, an earlier attempt of the same commit may still be in flight.
      problem = "The commit at the controller failed: " + e.getMessage();
    }
    return Collections.nCopies(commits.size(), new Outcome(Kind.UNKNOWN, problem));
  }

  private static Outcome outcomeOf(CommitRemoteLogsResponse.Result result) {
    // Brokers with different URLs are the only cause that can disappear, after which the same commit is accepted.
    return result.error() == null ? Outcome.COMMITTED
        : new Outcome(result.error() == ErrorCode.INVALID_CONFIG ? Kind.UNKNOWN : Kind.REJECTED,
            "The controller rejected the commit: " + result.message());
  }
}
