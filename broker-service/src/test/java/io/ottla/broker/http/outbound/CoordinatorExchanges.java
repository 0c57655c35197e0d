package io.ottla.broker.http.outbound;

import static io.ottla.broker.golden.SampleValues.CLIENTS;
import static io.ottla.broker.golden.SampleValues.CLUSTER;
import static java.util.Objects.requireNonNull;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.golden.GoldenFile.Conversion;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupCalls;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.transaction.LogEndCallCodec;
import io.ottla.broker.transaction.LogEndCalls;
import io.ottla.broker.transaction.MarkerCallCodec;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionCallCodec;
import io.ottla.broker.transaction.TransactionCalls;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Compares a coordinator request and its response with their golden bytes. The production client sends the request over
 * a stream and decodes the stored response. The opposite directions use the same codecs as the endpoints.
 */
final class CoordinatorExchanges {
  private static final long TIMEOUT_MS = 30_000;

  private final GoldenFile golden;
  private final CoordinatorClient client;
  private final Map<Integer, byte[]> received = new ConcurrentHashMap<>();
  private volatile ByteBuffer nextResponse = ByteBuffer.allocate(0);

  CoordinatorExchanges(GoldenFile golden, StreamPeer peer) {
    this.golden = golden;
    this.client = new CoordinatorClient(peer.streams.to(peer.endpoint()), CLUSTER, CLIENTS, MemoryBudget.unlimited());
    peer.serve(List.of(ReplicaCalls.READ, ReplicaCalls.QUEUE, ReplicaCalls.TRANSACTION, ReplicaCalls.MARKERS,
        ReplicaCalls.LOG_ENDS),
        kind -> (call, body, _) -> {
          received.put(kind, body);
          call.respond(nextResponse);
        });
  }

  <A> void group(String name, GroupCall<A> call, A result) {
    GroupCalls groups = GroupCallCodec.remote(client);
    byte[] encoded = GroupCallCodec.INSTANCE.writeResponse(call, result, HeldMemory.unlimited());
    response("group " + name, result, encoded, () -> groups.call(call, TIMEOUT_MS));
    request("group " + name, ReplicaCalls.READ, call,
        bytes -> GroupCallCodec.INSTANCE.unwrap(WireJson.read(bytes, ForwardReadRequest.class)).request());
  }

  <A> void queue(String name, QueueCall<A> call, A result) {
    response("queue " + name, result, QueueCallCodec.INSTANCE.writeResponse(call, result, HeldMemory.unlimited()),
        () -> QueueCallCodec.remote(client).call(call, TIMEOUT_MS, HeldMemory.unlimited()));
    request("queue " + name, ReplicaCalls.QUEUE, new QueueCallCodec.Request(CLUSTER, CLIENTS, call),
        bytes -> WireJson.read(bytes, QueueCallCodec.Request.class));
  }

  <A> void transaction(String name, TransactionCall<A> call, A result) {
    response("transaction " + name, result,
        TransactionCallCodec.INSTANCE.writeResponse(call, result, HeldMemory.unlimited()),
        () -> TransactionCallCodec.remote(client).call(call, TIMEOUT_MS));
    request("transaction " + name, ReplicaCalls.TRANSACTION, new TransactionCalls.Request(CLUSTER, call),
        bytes -> WireJson.read(bytes, TransactionCalls.Request.class));
  }

  void markers(String name, String id, TransactionMarker marker, List<TopicIdPartition> partitions,
      MarkerCalls.Written result) {
    response("markers " + name, result, WireJson.write(result),
        () -> MarkerCallCodec.remote(client).write(id, marker, partitions, TIMEOUT_MS));
    request("markers " + name, ReplicaCalls.MARKERS,
        new MarkerCalls.Request(CLUSTER, marker, partitions, TIMEOUT_MS, id),
        bytes -> WireJson.read(bytes, MarkerCalls.Request.class));
  }

  void logEnds(String name, List<LogEndCalls.Led> partitions, LogEndCalls.Ends result) {
    response("log-ends " + name, result, WireJson.write(result),
        () -> LogEndCallCodec.remote(client).read(partitions, TIMEOUT_MS));
    request("log-ends " + name, ReplicaCalls.LOG_ENDS, new LogEndCalls.Request(CLUSTER, partitions),
        bytes -> WireJson.read(bytes, LogEndCalls.Request.class));
  }

  private <A> void response(String name, A result, byte[] encoded, Supplier<CompletableFuture<A>> send) {
    golden.check(name + " response", result, _ -> encoded, stored -> {
      nextResponse = ByteBuffer.wrap(stored);
      return send.get().join();
    });
  }

  /** Checks the request that the preceding call of {@link #response} has sent. */
  private void request(String name, int kind, Object request, Conversion<byte[], Object> decode) {
    golden.check(name + " request", request, _ -> requireNonNull(received.remove(kind), "no request on route " + kind),
        decode);
  }
}
