package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.Message;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of queue requests and responses between brokers. They are JSON, except for received records, which are
 * encoded by {@link RecordWriter} so that their bytes are copied verbatim.
 */
public final class QueueCallCodec {
  private static final int VERSION = 1;

  private QueueCallCodec() {
  }

  /** @param clients the clients for the coordinator to authorize, or null if there are none */
  public record Request(String clusterId, @Nullable List<Caller> clients, QueueCall<?> call) {}

  public static byte[] writeResponse(Object response) {
    if (!(response instanceof QueueCall.Received(List<Message> messages))) {
      return WireJson.write(response);
    }
    RecordWriter out = new RecordWriter(VERSION);
    return out.list(messages, message -> write(out, message)).bytes();
  }

  private static void write(RecordWriter out, Message message) {
    Lease lease = message.lease();
    Record record = message.record();
    out.number(lease.generation()).number(lease.partition()).number(lease.offset()).number(lease.holder())
        .number(record.timestamp());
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

  @SuppressWarnings("unchecked") // each case returns the type that its request declares
  public static <A> A readResponse(QueueCall<A> call, byte[] body) throws IOException {
    return (A) switch (call) {
      case QueueCall.Receive _ -> received(body);
      case QueueCall.Cancel _ -> WireJson.read(body, Boolean.class);
      case QueueCall.Settle _ -> WireJson.read(body, QueueCall.Settled.class);
      case QueueCall.Describe _ -> WireJson.read(body, QueueCall.Status.class);
      case QueueCall.Redrive _ -> WireJson.read(body, QueueCall.Redriven.class);
    };
  }

  private static QueueCall.Received received(byte[] body) throws IOException {
    try {
      RecordReader in = new RecordReader(body);
      if (in.type() != VERSION) {
        throw new IOException("unknown version of received records");
      }
      return new QueueCall.Received(in.list(() -> message(in)));
    } catch (RecordReader.MalformedStateException e) {
      throw new IOException(e);
    }
  }

  private static Message message(RecordReader in) {
    Lease lease = new Lease(in.natural(), in.natural(), in.number(), in.number());
    Record record = new Record(lease.offset(), in.number(), bytes(in), bytes(in),
        in.list(() -> new Header(in.text(), bytes(in))));
    return new Message(lease, record, in.natural(), in.number());
  }

  private static byte @Nullable [] bytes(RecordReader in) {
    return in.flag() ? in.opaque().bytes() : null;
  }
}
