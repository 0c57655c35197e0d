package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorCodec;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.security.Action;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.WriteStart;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The protocol for requests to the transaction coordinators on another broker. */
public final class TransactionCallCodec implements CoordinatorCodec<TransactionCalls.Request, TransactionCall<?>> {
  public static final TransactionCallCodec INSTANCE = new TransactionCallCodec();
  private static final int MAX_REQUEST_BYTES = 2 * 1024 * 1024;

  private TransactionCallCodec() {
  }

  /** Returns a remote proxy for the transaction coordinators on another broker. */
  public static TransactionCalls remote(CoordinatorClient client) {
    return new TransactionCalls() {
      @Override
      public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
        return client.send(INSTANCE, call, timeoutMs, MemoryUse.FORWARDED_READ);
      }
    };
  }

  /** Returns the routes to this broker's transaction coordinators, and for the markers of other coordinators. */
  public static Consumer<StreamServer> routes(TransactionCalls local, MarkerCalls markers,
      CoordinatorEndpoint.Context context) {
    return server -> {
      new CoordinatorEndpoint<>(INSTANCE, (call, _) -> local.call(call, 0), context)
          .addTo(server, MemoryUse.FORWARDED_PRODUCE, MAX_REQUEST_BYTES);
      new CoordinatorEndpoint<>(MarkerCallCodec.INSTANCE,
          (call, _) -> markers.write(call.id(), call.marker(), call.partitions(), call.timeoutMs()), context)
          .addTo(server, MemoryUse.FORWARDED_PRODUCE, MAX_REQUEST_BYTES);
    };
  }

  @Override
  public int route() {
    return ReplicaCalls.TRANSACTION;
  }

  @Override
  public Class<TransactionCalls.Request> envelopeType() {
    return TransactionCalls.Request.class;
  }

  @Override
  public TransactionCalls.Request wrap(Forwarded<TransactionCall<?>> forwarded) {
    return new TransactionCalls.Request(forwarded.clusterId(), forwarded.request());
  }

  @Override
  public Forwarded<TransactionCall<?>> unwrap(TransactionCalls.Request request) {
    return new Forwarded<>(request.clusterId(), null, request.call());
  }

  @Override
  public List<Action> actions(TransactionCall<?> call, MetadataImage image) {
    return List.of(); // the sending broker has authorized the client
  }

  @Override
  public Object readResponse(TransactionCall<?> call, byte[] body, HeldMemory memory) throws IOException {
    Class<?> type = switch (call) {
      case TransactionCall.Init _,TransactionCall.End _ -> Producer.class;
      case TransactionCall.Join _ -> Long.class;
      case TransactionCall.BeginWrite _ -> WriteStart.class;
      case TransactionCall.EndWrite _,TransactionCall.Abort _ -> Boolean.class;
      case TransactionCall.Describe _ -> TransactionDescription.class;
      case TransactionCall.ListAll _ -> TransactionCall.Listing.class;
      case TransactionCall.FindCommits _ -> TransactionCall.Commits.class;
      case TransactionCall.PauseCommits _,TransactionCall.ResumeCommits _ -> TransactionCall.Stamps.class;
      case TransactionCall.FromClient<?> _ -> throw new IllegalArgumentException("a local request was forwarded");
    };
    return WireJson.read(body, type);
  }
}
