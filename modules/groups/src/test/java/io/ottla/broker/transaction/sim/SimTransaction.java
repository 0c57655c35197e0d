package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Producer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the clients and the servers' responses reveal about one transaction. */
final class SimTransaction {
  final int number;
  final Producer producer;
  /** Whether this stands for a batch of an idempotent producer without transactions, which needs no marker. */
  final boolean plain;
  final List<SimBatch> batches = new ArrayList<>();

  /** The input offsets that the transaction has processed and commits, if any. */
  @Nullable
  Input input;
  /** The idempotency key of the atomic write of which this is an attempt. */
  @Nullable
  String key;
  boolean commitSent;
  /** Whether the coordinator has responded to a copy of the commit with anything but a rejection. */
  boolean commitAccepted;
  /** Whether the client has received an error that rules out the commit even after an attempt with unknown outcome. */
  boolean commitInvalid;
  boolean acknowledged;
  /** The serial number that the coordinator has returned to a client of the old protocol. */
  long serial;

  /** The offsets {@code [from, to)} of an input partition. */
  record Input(int partition, long from, long to) {}

  SimTransaction(int number, Producer producer, boolean plain) {
    this.number = number;
    this.producer = producer;
    this.plain = plain;
  }

  /** Returns an endpoint for the commit that records the server's responses. */
  <A> Network.Endpoint<A> committing(Network.Endpoint<A> end) {
    commitSent = true;
    return respond -> end.serve(reply -> {
      commitAccepted |= !reply.isRejection();
      respond.accept(reply);
    });
  }

  @Override
  public String toString() {
    return "T" + number + "(" + producer.id() + "/" + producer.epoch() + ")";
  }
}
