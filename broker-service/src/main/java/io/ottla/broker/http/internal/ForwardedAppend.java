package io.ottla.broker.http.internal;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.record.RecordError;
import io.ottla.common.security.AclOperation;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles one append request that another broker has forwarded to this leader: parses the request, appends its batches
 * and sends the response. An instance is used only once.
 */
final class ForwardedAppend {
  private final ServedCall call;
  private final EventLoop loop;
  private final ForwardAppendRequest header;
  private final ByteBuffer batches;
  private final ForwardAppendResponse.Item[] results;
  private final AtomicInteger pending;

  /** Parses the request header, and validates it against the batches before anything is appended. */
  ForwardedAppend(ServedCall call, byte[] body, EventLoop loop) {
    BinaryHeaders.WithBatches<ForwardAppendRequest> request = read(body);
    this.call = call;
    this.loop = loop;
    this.header = request.header();
    this.batches = request.batches();
    this.results = new ForwardAppendResponse.Item[header.items().size()];
    this.pending = new AtomicInteger(results.length);
    long total = 0;
    for (ForwardAppendRequest.Item item : header.items()) {
      if (item.length() <= 0 || item.partition() < 0) {
        throw new OttlaException(ErrorCode.INVALID_REQUEST, "append item " + item + " is malformed");
      }
      total += item.length();
    }
    boolean acksKnown = header.acks() >= -1 && header.acks() <= 1;
    if (total == 0 || total != batches.remaining() || !acksKnown) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "invalid append request: the items total " + total + " bytes, the payload has " + batches.remaining()
              + " bytes, and acks is " + header.acks());
    }
  }

  private static BinaryHeaders.WithBatches<ForwardAppendRequest> read(byte[] body) {
    try {
      return BinaryHeaders.appendRequest(body);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "body is not a valid append request: " + e.getMessage());
    }
  }

  String clusterId() {
    return header.clusterId();
  }

  /**
   * Appends the batches if the clients are authorized to write. The response is sent asynchronously, when the required
   * acknowledgements have arrived. The calling thread never waits for another node.
   */
  void serve(PartitionService partitions, ForwardedAuthorizer authorizer, HeldMemory held) {
    boolean allowed = true;
    for (ForwardAppendRequest.Item item : header.items()) {
      allowed &= authorizer.allowNow(header.clients(), AclOperation.WRITE, item.topicId());
    }
    if (allowed) {
      append(partitions, held);
      return;
    }
    // The authorizer queries the controllers before it denies access, which must not block this shared thread.
    NodeThreads.startVirtual("internal-stream", () -> call.serve(() -> {
      header.items().forEach(item -> authorizer.require(header.clients(), AclOperation.WRITE, item.topicId()));
      append(partitions, held);
    }));
  }

  private void append(PartitionService partitions, HeldMemory held) {
    held.add(batches.remaining()); // the log may store a converted copy of the batches
    int from = 0;
    for (int i = 0; i < results.length; i++) {
      int index = i;
      ForwardAppendRequest.Item item = header.items().get(i);
      append(partitions, new TopicIdPartition(item.topicId(), item.partition()), batches.slice(from, item.length()))
          .thenAccept(outcome -> appended(index, outcome));
      from += item.length();
    }
  }

  private CompletableFuture<AppendOutcome> append(PartitionService partitions, TopicIdPartition id, ByteBuffer batch) {
    String transactionalId = header.transactionalId();
    return transactionalId == null ? partitions.append(id, batch, header.acks(), header.timeoutMs())
        : partitions.appendTransactional(id, transactionalId, batch, header.timeoutMs());
  }

  /**
   * Records the outcome of one append. The thread that completes the last append sends the response, which saves a
   * thread wake-up. Background threads, such as the log flusher, hand the response off to a new virtual thread instead.
   */
  private void appended(int index, AppendOutcome outcome) {
    results[index] = wire(outcome);
    if (pending.decrementAndGet() > 0) {
      return;
    }
    if (Thread.currentThread().isVirtual() || loop.inEventLoop()) {
      respond();
    } else {
      NodeThreads.startVirtual("internal-stream", this::respond);
    }
  }

  private void respond() {
    call.serve(() -> call.respond(BinaryHeaders.write(new ForwardAppendResponse(List.of(results)))));
  }

  static ForwardAppendResponse.Item wire(AppendOutcome outcome) {
    return switch (outcome) {
      case AppendOutcome.Ok(long base, int epoch, long _, AssignedTimestamp time) ->
          new ForwardAppendResponse.Item(null, null,
              base, epoch, time == null ? null : time.ms(), time != null && time.toAll(), null);
      case AppendOutcome.Failed(ErrorCode code, String message, List<RecordError> records) ->
          new ForwardAppendResponse.Item(code, message, -1, -1, null, false, records.stream()
              .map(one -> new ForwardAppendResponse.RejectedRecord(one.index(), one.code(), one.message())).toList());
    };
  }
}
