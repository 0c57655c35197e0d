package io.ottla.broker.runtime;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.IsrProposalResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks for lagging followers, sends ISR proposals to the controller in batches, and passes the results
 * to the replicas. It runs on a dedicated platform thread, so a slow controller delays no other work.
 */
final class IsrLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IsrLoop.class);
  /** A longer delay of this loop counts as a process pause, which would make healthy followers appear to lag. */
  private static final long STALL_MS = 500;

  /** The maximum number of proposals per request. The controller rejects any further proposals with BUSY. */
  private static final int MAX_PROPOSALS = 2_000;

  /** An ISR change that is queued for, or in flight to, the controller. */
  record Sent(LocalReplica replica, IsrProposal proposal) {}

  private final ControllerCalls controllers;
  private final BrokerSession session;
  private final MonotonicClock clock;
  private final long checkEveryMs;
  private final Supplier<? extends Iterable<LocalReplica>> replicas;
  private final Thread thread = NodeThreads.loop("ottla-isr", this::run);
  private final WaitingProposals<Sent> outbox = new WaitingProposals<>();
  private boolean stopping;

  IsrLoop(ControllerCalls controllers, BrokerSession session, MonotonicClock clock, long lagMaxMs,
      Supplier<? extends Iterable<LocalReplica>> replicas) {
    this.controllers = controllers;
    this.session = session;
    this.clock = clock;
    this.checkEveryMs = Math.max(50, Math.min(500, lagMaxMs / 4));
    this.replicas = replicas;
  }

  void start() {
    thread.start();
  }

  /** Queues an ISR change for the controller and returns immediately. The result is passed to the replica later. */
  synchronized void send(LocalReplica replica, IsrProposal proposal) {
    outbox.add(replica.id(), new Sent(replica, proposal));
    notifyAll();
  }

  private void run() {
    long checkAtMs = clock.millis() + checkEveryMs;
    while (true) {
      long waitFromMs = clock.millis();
      List<Sent> toSend = takeUntil(checkAtMs);
      if (toSend == null) {
        return;
      }
      long nowMs = clock.millis();
      if (nowMs > Math.max(checkAtMs, waitFromMs) + STALL_MS) {
        LOG.warn("event=stall milliseconds={} effect=\"the lag time of all followers is reset\"", nowMs - checkAtMs);
        replicas.get().forEach(replica -> replica.isr().onOwnStall());
      }
      if (!toSend.isEmpty()) {
        exchange(toSend);
      }
      if (nowMs >= checkAtMs) {
        replicas.get().forEach(replica -> replica.isr().check());
        checkAtMs = clock.millis() + checkEveryMs;
      }
    }
  }

  /** Waits until ISR changes are queued or the next lag check is due, and returns those to send; null on shutdown. */
  private synchronized @Nullable List<Sent> takeUntil(long checkAtMs) {
    try {
      for (long left = checkAtMs - clock.millis(); left > 0 && outbox.isEmpty() && !stopping;) {
        wait(left);
        left = checkAtMs - clock.millis();
      }
      return stopping ? null : outbox.take(MAX_PROPOSALS);
    } catch (InterruptedException e) {
      return null;
    }
  }

  private void exchange(List<Sent> sent) {
    try {
      AlterPartitionsResponse response = controllers.alterPartitions(new AlterPartitionsRequest(session.clusterId(),
          session.brokerId(), session.brokerEpoch(), sent.stream().map(IsrLoop::wire).toList()));
      for (int i = 0; i < sent.size(); i++) {
        result(sent.get(i),
            i < response.partitions().size() ? result(response.partitions().get(i)) : new IsrProposalResult.Unknown());
      }
    } catch (OttlaException e) {
      LOG.info("event=isr_proposals_failed count={} code={} reason=\"{}\"", sent.size(), e.code(), e.getMessage());
      sent.forEach(one -> result(one, result(e)));
    } catch (RuntimeException e) {
      LOG.error("event=isr_proposals_failed count={}", sent.size(), e);
      sent.forEach(one -> result(one, new IsrProposalResult.Unknown()));
    }
  }

  /** Returns the result that a failed request to the controller implies for each ISR change in it. */
  static IsrProposalResult result(OttlaException failure) {
    return failure.code().outcome() == Outcome.REFUSED
        ? new IsrProposalResult.Refused(failure.code())
        : new IsrProposalResult.Unknown();
  }

  static void result(Sent sent, IsrProposalResult result) {
    LOG.info("event=isr_proposal partition={} newIsr={} partitionEpoch={} answer={}", sent.replica().id(),
        sent.proposal().newIsr(), sent.proposal().partitionEpoch(), result);
    sent.replica().isr().onProposalResult(sent.proposal(), result);
  }

  static IsrProposalResult result(AlterPartitionsResponse.Item item) {
    ErrorCode error = item.error();
    return error == null ? new IsrProposalResult.Accepted(item.partitionEpoch()) : new IsrProposalResult.Refused(error);
  }

  static AlterPartitionsRequest.Item wire(Sent sent) {
    IsrProposal proposal = sent.proposal();
    return new AlterPartitionsRequest.Item(sent.replica().id().topicId(), sent.replica().id().partition(),
        proposal.leaderEpoch(), proposal.partitionEpoch(), proposal.newIsr().stream()
            .map(member -> new AlterPartitionsRequest.IsrMember(member.brokerId(), member.brokerEpoch())).toList(),
        proposal.recovered());
  }

  @Override
  public void close() {
    synchronized (this) {
      stopping = true;
      notifyAll();
    }
    NodeThreads.join(thread);
  }
}
