package io.ottla.broker.runtime;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.partition.LogStartCommits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the new start offsets of tiered logs to the controller as a group commit: one request is in flight, and the
 * next has the offsets that have arrived meanwhile. Thread-safe.
 */
final class LogStartCommitter implements LogStartCommits {
  private static final int MAX_QUEUED = 10 * CommitRemoteLogsRequest.MAX_COMMITS;

  private final ControllerCalls controllers;
  private final BrokerSession session;
  private final Executor background;
  private final Queue<Pending> queued = new ArrayDeque<>();
  private boolean sending;

  private record Pending(Commit commit, CompletableFuture<Void> result) {}

  LogStartCommitter(ControllerCalls controllers, BrokerSession session, Executor background) {
    this.controllers = controllers;
    this.session = session;
    this.background = background;
  }

  @Override
  public CompletableFuture<Void> commit(TopicIdPartition id, int leaderEpoch, RemoteLog log) {
    Pending pending = new Pending(
        new Commit(id.topicId(), id.partition(), leaderEpoch, log.manifest(), log, CommitRemoteLogsRequest.Type.START),
        new CompletableFuture<>());
    synchronized (this) {
      if (queued.size() >= MAX_QUEUED) {
        return CompletableFuture.failedFuture(
            ErrorCode.BUSY.exception("Too many deletions of records wait for the controller. Retry the request."));
      }
      queued.add(pending);
      if (sending) {
        return pending.result();
      }
      sending = true;
    }
    background.execute(this::sendAll);
    return pending.result();
  }

  private void sendAll() {
    for (List<Pending> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      try {
        send(batch);
      } catch (OttlaException e) {
        batch.forEach(pending -> pending.result().completeExceptionally(forClient(e)));
      }
    }
  }

  private synchronized List<Pending> nextBatch() {
    List<Pending> batch = new ArrayList<>();
    while (!queued.isEmpty() && batch.size() < CommitRemoteLogsRequest.MAX_COMMITS) {
      batch.add(queued.remove());
    }
    sending = !batch.isEmpty();
    return batch;
  }

  private void send(List<Pending> batch) {
    List<Result> results = controllers.administer(new CommitRemoteLogsRequest(session.brokerId(), session.brokerEpoch(),
        batch.stream().map(Pending::commit).toList()), null).results();
    for (int i = 0; i < batch.size(); i++) {
      Result result = results.get(i);
      CompletableFuture<Void> future = batch.get(i).result();
      if (result.error() == null) {
        background.execute(() -> future.complete(null)); // the caller then writes to a disk, which may hang
      } else {
        future.completeExceptionally(outdated(result.message()));
      }
    }
  }

  private static OttlaException forClient(OttlaException failure) {
    return failure.code() == ErrorCode.STALE_BROKER_EPOCH ? outdated(failure.getMessage()) : failure;
  }

  /** The controller rejects a start only if this broker's metadata is outdated, so the client looks up the leader. */
  private static OttlaException outdated(@Nullable String reason) {
    return ErrorCode.NOT_LEADER.exception("The controller has rejected the new log start offset: " + reason);
  }
}
