package io.ottla.broker.http.internal;

import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.security.AclOperation;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.GuardedMessages;
import io.ottla.common.wire.replica.GuardedMessages.Response;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Handles one guarded append or lookup that another broker has forwarded to this leader, on the same threads as a
 * {@link ForwardedAppend}. An instance is used only once.
 */
final class ForwardedGuardedAppend {

  private final ServedCall call;
  private final EventLoop loop;
  private final GuardedMessages.Request header;
  private final ByteBuffer payload;

  ForwardedGuardedAppend(ServedCall call, byte[] body, EventLoop loop) {
    BinaryHeaders.WithBatches<GuardedMessages.Request> request = read(body);
    this.call = call;
    this.loop = loop;
    this.header = request.header();
    this.payload = request.batches();
    if (header.partition() < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "partition " + header.partition() + " is negative");
    }
  }

  private static BinaryHeaders.WithBatches<GuardedMessages.Request> read(byte[] body) {
    try {
      return GuardedMessages.request(body);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "body is not a valid guarded append: " + e.getMessage());
    }
  }

  String clusterId() {
    return header.clusterId();
  }

  /** Starts the request if the clients are authorized to write. A lookup requires the same permission. */
  void serve(PartitionService partitions, ForwardedAuthorizer authorizer, HeldMemory held) {
    if (authorizer.allowNow(header.clients(), AclOperation.WRITE, header.topicId())) {
      start(partitions, held);
      return;
    }
    // The authorizer queries the controllers before it denies access, which must not block this shared thread.
    NodeThreads.startVirtual("internal-stream", () -> call.serve(() -> {
      authorizer.require(header.clients(), AclOperation.WRITE, header.topicId());
      start(partitions, held);
    }));
  }

  private void start(PartitionService partitions, HeldMemory held) {
    TopicIdPartition partition = new TopicIdPartition(header.topicId(), header.partition());
    GuardOptions options =
        new GuardOptions(header.expectedOffset(), header.continuation(), header.knownPartitions(), header.fence());
    if (header.lookup()) {
      WriteGuard guard = GuardFormat.read(payload);
      if (guard == null) {
        throw new OttlaException(ErrorCode.INVALID_REQUEST, "the lookup does not contain a valid marker");
      }
      partitions.lookUp(partition, guard, options, header.timeoutMs()).thenAccept(this::completed);
    } else {
      held.add(payload.remaining()); // the log may store a converted copy of the batch
      partitions.appendGuarded(partition, payload, options, header.timeoutMs()).thenAccept(this::completed);
    }
  }

  private void completed(GuardedOutcome outcome) {
    Runnable respond = () -> call.serve(() -> call.respond(encode(outcome)));
    if (Thread.currentThread().isVirtual() || loop.inEventLoop()) {
      respond.run();
    } else {
      NodeThreads.startVirtual("internal-stream", respond);
    }
  }

  private static ByteBuffer encode(GuardedOutcome outcome) {
    return switch (outcome) {
      case GuardedOutcome.Plain plain ->
          BinaryHeaders.write(new ForwardAppendResponse(List.of(ForwardedAppend.wire(plain.outcome()))));
      case GuardedOutcome.Known known -> GuardedMessages
          .write(new Response(Response.KNOWN, 0, known.runs().stream().map(ForwardedGuardedAppend::wire).toList()));
      case GuardedOutcome.Superseded(long lastSequence) -> response(Response.SUPERSEDED, lastSequence);
      case GuardedOutcome.SequenceGap(long expected) -> response(Response.SEQUENCE_GAP, expected);
      case GuardedOutcome.Fenced(long epoch) -> response(Response.FENCED, epoch);
      case GuardedOutcome.OffsetMismatch(long endOffset) -> response(Response.OFFSET_MISMATCH, endOffset);
      case GuardedOutcome.WithWindow(GuardedOutcome inner, long windowMs) ->
          GuardedMessages.write(new GuardedMessages.WithWindow(windowMs, encode(inner)));
    };
  }

  private static ByteBuffer response(int kind, long value) {
    return GuardedMessages.write(new Response(kind, value, List.of()));
  }

  private static GuardedMessages.Run wire(GuardedOutcome.Run run) {
    AssignedTimestamp time = run.time();
    return new GuardedMessages.Run(run.firstOrdinal(), run.count(), run.baseOffset(), run.partitionCount(),
        time == null ? null : time.ms(), time != null && time.toAll());
  }
}
