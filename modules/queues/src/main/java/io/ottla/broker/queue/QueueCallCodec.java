package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorCodec;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.queue.core.Acquired;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.LeaseRange;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.security.Action;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The protocol for queue requests between brokers. Requests and responses are JSON, except for received records, which
 * are encoded by {@link RecordWriter} so that their bytes are copied verbatim.
 */
public final class QueueCallCodec implements CoordinatorCodec<QueueCallCodec.Request, QueueCall<?>> {
  public static final QueueCallCodec INSTANCE = new QueueCallCodec();
  private static final int VERSION = 1;
  private static final int MAX_REQUEST_BYTES = 1024 * 1024;
  /** The memory that a waiting request is charged in addition to its body. */
  private static final int WAITING_BYTES = 8 * 1024;

  private QueueCallCodec() {
  }

  /** @param clients the clients for the coordinator to authorize, or null if there are none */
  public record Request(String clusterId, @Nullable List<Caller> clients, QueueCall<?> call) {}

  /** Returns a remote proxy for the queue coordinators on another broker. */
  public static QueueCalls remote(CoordinatorClient client) {
    return new QueueCalls() {
      @Override
      public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
        return client.send(INSTANCE, call, timeoutMs, memory);
      }
    };
  }

  /** Returns the route to this broker's queue coordinators. */
  public static Consumer<StreamServer> routes(QueueCalls local, CoordinatorEndpoint.Context context) {
    return server -> new CoordinatorEndpoint<>(INSTANCE, (call, held) -> local.call(call, 0, held), context)
        .addTo(server, MemoryUse.FORWARDED_READ, MAX_REQUEST_BYTES);
  }

  @Override
  public int route() {
    return ReplicaCalls.QUEUE;
  }

  @Override
  public Class<Request> envelopeType() {
    return Request.class;
  }

  @Override
  public Request wrap(Forwarded<QueueCall<?>> forwarded) {
    return new Request(forwarded.clusterId(), forwarded.clients(), forwarded.request());
  }

  @Override
  public Forwarded<QueueCall<?>> unwrap(Request request) {
    return new Forwarded<>(request.clusterId(), request.clients(), request.call());
  }

  @Override
  public List<Action> actions(QueueCall<?> call, MetadataImage image) {
    String name = call.queue().name();
    return switch (call) {
      case QueueCall.Cancel _ -> List.of(); // a revoked request must still clean up
      case QueueCall.Share share when isCleanup(share) -> List.of();
      case QueueCall.Positions _ -> List.of(); // the sender decides what a client may learn
      case QueueCall.Describe _,QueueCall.DescribeBacklogs _,QueueCall.Backup _,QueueCall.ListRecords _ ->
          List.of(new Action(AclOperation.DESCRIBE, ResourceType.GROUP, name));
      default -> {
        QueueDefinition queue = image.queues().named(name).stream()
            .filter(one -> one.queueId().equals(call.queue().queueId())).findFirst().orElse(null);
        yield Stream.concat(Stream.of(new Action(AclOperation.READ, ResourceType.GROUP, name)),
            queue == null ? Stream.empty() : Action.onTopic(AclOperation.READ, queue.topicId(), image).stream())
            .toList();
      }
    };
  }

  private static boolean isCleanup(QueueCall.Share call) {
    return call.acquire() == null
        && call.settlements().stream().flatMap(one -> one.ranges().stream()).allMatch(one -> one.action().isCleanup());
  }

  @Override
  public HeldMemory holdWhileWaiting(QueueCall<?> call, int bodyBytes, HeldMemory held, MemoryBudget budget) {
    // A waiting worker counts as a client's read, so that it leaves the coordinator the memory to serve it.
    boolean waits = (call instanceof QueueCall.Receive receive && receive.waitMs() > 0)
        || (call instanceof QueueCall.Share share && share.acquire() != null && share.acquire().waitMs() > 0
            && share.settlements().isEmpty());
    HeldMemory waiting = budget.open(waits ? MemoryUse.READ : MemoryUse.FORWARDED_READ);
    held.hold(0);
    waiting.hold(WAITING_BYTES + (long) bodyBytes); // if this throws, the reservation is empty
    return waiting;
  }

  @Override
  public boolean isRejectedWithoutMemory(QueueCall<?> call) {
    return call instanceof QueueCall.Receive; // the sender cancels the leases
  }

  @Override
  public byte[] writeResponse(QueueCall<?> call, Object response, HeldMemory memory) {
    if (response instanceof QueueCall.Shared shared) {
      return write(shared);
    }
    if (!(response instanceof QueueCall.Received(List<Message> messages))) {
      return WireJson.write(response);
    }
    RecordWriter out = new RecordWriter(VERSION);
    return out.list(messages, message -> write(out, message)).bytes();
  }

  private static byte[] write(QueueCall.Shared shared) {
    RecordWriter out = new RecordWriter(VERSION);
    return out.list(shared.applied(), out::flag)
        .list(shared.ranges(), range -> out.number(range.leases().generation()).number(range.partition())
            .number(range.first()).number(range.last() - range.first()).number(range.leases().holder())
            .number(range.deliveryCount()))
        .list(shared.copies(), copy -> write(out, copy)).bytes();
  }

  private static void write(RecordWriter out, Message message) {
    Lease lease = message.lease();
    Record record = message.record();
    out.number(lease.generation()).number(lease.partition()).number(lease.offset()).number(lease.holder());
    if (Copies.areIn(lease.partition())) {
      out.number(message.partition()).number(record.offset());
    }
    out.number(record.timestamp());
    write(out, record.key());
    write(out, record.value());
    out.list(record.headers(), header -> write(out.text(header.key()), header.value()));
    out.number(message.deliveryCount()).number(message.leaseExpiresAtMs());
  }

  private static void write(RecordWriter out, byte @Nullable [] bytes) {
    out.flag(bytes != null);
    if (bytes != null) {
      out.opaque(new Opaque(bytes));
    }
  }

  @Override
  public Object readResponse(QueueCall<?> call, byte[] body, HeldMemory memory) throws IOException {
    return switch (call) {
      case QueueCall.Receive _ -> read(body, in -> new QueueCall.Received(in.list(() -> message(in))));
      case QueueCall.Share _ -> read(body,
          in -> new QueueCall.Shared(in.list(in::flag), in.list(() -> range(in)), in.list(() -> message(in))));
      case QueueCall.Cancel _ -> WireJson.read(body, Boolean.class);
      case QueueCall.Settle _ -> WireJson.read(body, QueueCall.Settled.class);
      case QueueCall.Positions _ -> WireJson.read(body, QueueCall.Lowest.class);
      case QueueCall.Describe _ -> WireJson.read(body, QueueCall.Status.class);
      case QueueCall.DescribeBacklogs _ -> WireJson.read(body, QueueCall.Backlogs.class);
      case QueueCall.Backup _ -> WireJson.read(body, Checkpoint.Page.class);
      case QueueCall.Restore _ -> WireJson.read(body, Integer.class);
      case QueueCall.ListRecords _ -> WireJson.read(body, QueueCall.Listed.class);
      case QueueCall.ChangeRecord _ -> WireJson.read(body, RecordAction.Response.class);
      case QueueCall.Redrive _ -> WireJson.read(body, QueueCall.Redriven.class);
    };
  }

  private static Object read(byte[] body, Function<RecordReader, Object> content) throws IOException {
    try {
      RecordReader in = new RecordReader(body);
      if (in.type() != VERSION) {
        throw new IOException("unknown version of received records");
      }
      return content.apply(in);
    } catch (RecordReader.MalformedStateException e) {
      throw new IOException(e);
    }
  }

  private static Acquired range(RecordReader in) {
    int generation = in.natural();
    int partition = in.natural();
    long first = in.number();
    return new Acquired(partition, first,
        new LeaseRange(generation, partition, first, first + in.number(), in.number()), in.natural());
  }

  private static Message message(RecordReader in) {
    Lease lease = new Lease(in.natural(), in.natural(), in.number(), in.number());
    boolean copy = Copies.areIn(lease.partition());
    int partition = copy ? in.natural() : lease.partition();
    Record record = new Record(copy ? in.number() : lease.offset(), in.number(), bytes(in), bytes(in),
        in.list(() -> new Header(in.text(), bytes(in))));
    return new Message(lease, partition, record, in.natural(), in.number());
  }

  private static byte @Nullable [] bytes(RecordReader in) {
    return in.flag() ? in.opaque().bytes() : null;
  }
}
