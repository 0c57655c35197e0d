package io.ottla.broker.http.outbound;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadManyResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;
import io.ottla.common.wire.replica.GuardedMessages;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A remote proxy for the partitions that another broker leads.
 *
 * <p>A request that certainly did not reach the broker fails with LEADER_NOT_AVAILABLE, so that it can be retried. An
 * append that may have reached the broker fails with INDETERMINATE. This class is thread-safe.
 */
public final class PeerPartitionService implements PartitionService {
  private static final long GRACE_MS = 500;
  private static final long READ_GRACE_MS = 2_000;
  private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(10);
  private static final ReadOutcome UNPARSABLE =
      new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader's response cannot be parsed.");

  private final StreamClient peer;
  private final int fromBroker;
  private final String clusterId;
  private final @Nullable List<Caller> clients;

  /**
   * @param fromBroker the id of this broker
   * @param clients the clients on whose behalf requests are forwarded, for the peer to authorize; null if none
   */
  public PeerPartitionService(StreamClient peer, int fromBroker, String clusterId,
      @Nullable List<Caller> clients) {
    this.peer = peer;
    this.fromBroker = fromBroker;
    this.clusterId = clusterId;
    this.clients = clients;
  }

  @Override
  public CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks,
      long timeoutMs) {
    return forward(partition, null, batch, acks, timeoutMs);
  }

  @Override
  public CompletableFuture<AppendOutcome> appendTransactional(TopicIdPartition partition, String transactionalId,
      ByteBuffer batch, long timeoutMs) {
    return forward(partition, transactionalId, batch, -1, timeoutMs);
  }

  private CompletableFuture<AppendOutcome> forward(TopicIdPartition partition, @Nullable String transactionalId,
      ByteBuffer batch, int acks, long timeoutMs) {
    ForwardAppendRequest request = new ForwardAppendRequest(clusterId, fromBroker, acks, bounded(timeoutMs),
        List.of(new ForwardAppendRequest.Item(partition.topicId(), partition.partition(), batch.remaining())),
        clients, transactionalId);
    return peer.call(ReplicaCalls.APPEND, Duration.ofMillis(timeoutMs + GRACE_MS), HeldMemory.unlimited(),
        BinaryHeaders.write(request), batch)
        .handle(PeerPartitionService::appendOutcome);
  }

  @Override
  public CompletableFuture<GuardedOutcome> appendGuarded(TopicIdPartition partition, ByteBuffer batch,
      GuardOptions options, long timeoutMs) {
    return guarded(partition, false, options, timeoutMs, batch);
  }

  @Override
  public CompletableFuture<GuardedOutcome> lookUp(TopicIdPartition partition, WriteGuard guard, GuardOptions options,
      long timeoutMs) {
    ByteBuffer marker = ByteBuffer.allocate(GuardFormat.BYTES);
    GuardFormat.write(guard, marker);
    return guarded(partition, true, options, timeoutMs, marker.flip());
  }

  private CompletableFuture<GuardedOutcome> guarded(TopicIdPartition partition, boolean lookup, GuardOptions options,
      long timeoutMs, ByteBuffer payload) {
    GuardedMessages.Request request = new GuardedMessages.Request(clusterId, partition.topicId(),
        partition.partition(), bounded(timeoutMs), lookup, options.expectedOffset(), options.continuation(),
        options.knownPartitions(), clients, options.fence());
    return peer.call(ReplicaCalls.GUARDED_APPEND, Duration.ofMillis(timeoutMs + GRACE_MS), HeldMemory.unlimited(),
        GuardedMessages.write(request), payload).handle((response, failure) -> {
          if (response != null && response.ok()) {
            return GuardedResponses.parse(response.body());
          }
          // A lookup has no side effects, so a lost response is the same as an unreachable leader.
          return lookup && response == null
              ? GuardedOutcome.failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader cannot be reached.")
              : new GuardedOutcome.Plain(appendOutcome(response, failure));
        });
  }

  private static AppendOutcome appendOutcome(@Nullable PeerResponse response, @Nullable Throwable failure) {
    if (response == null) {
      return mayHaveBeenSent(failure)
          ? new AppendOutcome.Failed(ErrorCode.INDETERMINATE,
              "The leader's response was lost; the records may have been written.")
          : new AppendOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader cannot be reached.");
    }
    if (!response.ok()) {
      ErrorReply error = response.error();
      return new AppendOutcome.Failed(error.code(), error.message());
    }
    return appendOutcome(response.body());
  }

  static AppendOutcome appendOutcome(byte[] body) {
    try {
      List<ForwardAppendResponse.Item> items = BinaryHeaders.appendResponse(body).items();
      if (items.size() != 1) {
        throw new IOException("expected one result for one batch, but got " + items.size());
      }
      ForwardAppendResponse.Item item = items.getFirst();
      return item.error() == null
          ? new AppendOutcome.Ok(item.baseOffset(), item.leaderEpoch(), -1, time(item))
          : failed(item.error(), item);
    } catch (IOException e) {
      return new AppendOutcome.Failed(ErrorCode.INDETERMINATE,
          "The leader's response cannot be parsed; the records may have been written.");
    }
  }

  private static @Nullable AssignedTimestamp time(ForwardAppendResponse.Item item) {
    Long ms = item.timeMs();
    return ms == null ? null : new AssignedTimestamp(ms, item.timeToAll());
  }

  private static AppendOutcome failed(ErrorCode code, ForwardAppendResponse.Item item) {
    String message = item.message();
    List<ForwardAppendResponse.RejectedRecord> records = item.records();
    return new AppendOutcome.Failed(code, message == null ? code.name() : message, records == null
        ? List.of()
        : records.stream().map(one -> new RecordError(one.index(), one.error(), one.message())).toList());
  }

  @Override
  public CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation,
      int maxBytes, int minBytes,
      long maxWaitMs, HeldMemory memory) {
    int page = memory.page(maxBytes);
    ForwardReadRequest request = new ForwardReadRequest(clusterId, partition.topicId(), partition.partition(),
        from.wire(), page, Math.min(minBytes, page), bounded(maxWaitMs), null, null, clients,
        isolation == Isolation.READ_UNCOMMITTED);
    return peer
        .call(ReplicaCalls.READ, Duration.ofMillis(maxWaitMs + READ_GRACE_MS), memory,
            ByteBuffer.wrap(WireJson.write(request)))
        .handle(PeerPartitionService::readOutcome);
  }

  private static ReadOutcome readOutcome(@Nullable PeerResponse response, @Nullable Throwable failure) {
    if (response == null) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof OttlaException rejection) {
          return new ReadOutcome.Failed(rejection.code(), rejection.getMessage());
        }
      }
      return new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader cannot be reached.");
    }
    if (!response.ok()) {
      ErrorReply error = response.error();
      return new ReadOutcome.Failed(error.code(), error.message());
    }
    try {
      BinaryFrame frame = BinaryFrame.parse(response.body());
      ForwardReadResponse header = frame.header(ForwardReadResponse.class);
      if (header.recordsLength() != frame.payload().remaining()) {
        throw new IOException("the read response declares " + header.recordsLength() + " bytes, but contains "
            + frame.payload().remaining());
      }
      return new ReadOutcome.Ok(header.startOffset(), frame.payload(), header.highWatermark(),
          lastStable(header.lastStableOffset(), header.highWatermark()), header.logStartOffset(),
          header.leaderEpoch());
    } catch (IOException e) {
      return UNPARSABLE;
    }
  }

  private static long lastStable(@Nullable Long reported, long highWatermark) {
    return reported == null ? highWatermark : reported;
  }

  private static boolean mayHaveBeenSent(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof PeerException peer) {
        return peer.mayHaveBeenSent();
      }
    }
    return true;
  }

  private static int bounded(long ms) {
    return (int) Math.min(ms, Integer.MAX_VALUE);
  }

  @Override
  public CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes, HeldMemory memory) {
    return many(topicId, positions, isolation, memory.page(maxBytes), 0, memory)
        .handle((response, failure) -> response != null && response.ok() ? outcomes(response, positions.size())
            : Collections.nCopies(positions.size(), readOutcome(response, failure)));
  }

  /** A failed wait ends only after the polling interval, so that the caller does not retry in a busy loop. */
  @Override
  public CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      long maxWaitMs) {
    return many(topicId, positions, isolation, 1, Math.max(1, bounded(maxWaitMs)), HeldMemory.unlimited())
        .handle((response, failure) -> response != null && response.ok()
            ? CompletableFuture.completedFuture(true)
            : PartitionService.super.awaitRecords(topicId, positions, isolation, maxWaitMs))
        .thenCompose(result -> result);
  }

  private CompletableFuture<PeerResponse> many(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes, int newsWithinMs, HeldMemory memory) {
    List<ForwardReadRequest.Position> wire = positions.stream()
        .map(one -> new ForwardReadRequest.Position(one.partition(), one.from().wire())).toList();
    ForwardReadRequest request = new ForwardReadRequest(clusterId, topicId, wire.getFirst().partition(),
        wire.getFirst().offset(), 1, 1, 0, new ForwardReadRequest.Many(wire, maxBytes, newsWithinMs), null,
        newsWithinMs > 0 ? null : clients, // a long poll is shared by several clients, so it carries no identity
        isolation == Isolation.READ_UNCOMMITTED);
    return peer.call(ReplicaCalls.READ, Duration.ofMillis(newsWithinMs + READ_GRACE_MS), memory,
        ByteBuffer.wrap(WireJson.write(request)));
  }

  @Override
  public long deleteRecords(TopicIdPartition partition, long offset) {
    DeleteRecordsRequest request = new DeleteRecordsRequest(clusterId, partition.topicId(), partition.partition(),
        offset, clients);
    try {
      PeerResponse response = peer.call(ReplicaCalls.DELETE_RECORDS, DELETE_TIMEOUT, HeldMemory.unlimited(),
          ByteBuffer.wrap(WireJson.write(request))).get();
      if (!response.ok()) {
        ErrorReply error = response.error();
        throw new OttlaException(error.code(), error.message());
      }
      return response.json(DeleteRecordsResponse.class).logStartOffset();
    } catch (ExecutionException | IOException e) {
      throw mayHaveBeenSent(e)
          ? new OttlaException(ErrorCode.INDETERMINATE, "The leader's response was lost; the records may have been "
              + "deleted.")
          : new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "The leader cannot be reached.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "This broker is stopping; the records may have been deleted.");
    }
  }

  /** Parses the response to a multi-partition read. If it is malformed, all requested partitions fail. */
  private static List<ReadOutcome> outcomes(PeerResponse response, int requested) {
    try {
      BinaryFrame frame = BinaryFrame.parse(response.body());
      List<ForwardReadManyResponse.Part> parts = frame.header(ForwardReadManyResponse.class).parts();
      if (parts == null) {
        throw new IOException("the read response has no parts");
      }
      List<ReadOutcome> outcomes = new ArrayList<>(parts.size());
      int from = 0;
      for (ForwardReadManyResponse.Part part : parts) {
        ErrorCode error = part.error();
        outcomes.add(error == null
            ? new ReadOutcome.Ok(part.startOffset(), frame.payload().slice(from, part.recordsLength()),
                part.highWatermark(), lastStable(part.lastStableOffset(), part.highWatermark()), part.logStartOffset(),
                part.leaderEpoch())
            : new ReadOutcome.Failed(error, String.valueOf(part.message())));
        from += part.recordsLength();
      }
      return outcomes;
    } catch (IOException | IndexOutOfBoundsException e) {
      return Collections.nCopies(requested, UNPARSABLE);
    }
  }
}
