package io.ottla.common.wire.replica;

import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The codec for the headers on the produce hot path: replica fetches, forwarded appends, and their responses. A header
 * is encoded as binary fields or as JSON, and the first byte of a body identifies the encoding. Responses that contain
 * an error, require a truncation or change a removal horizon are rare and use JSON, as do requests for producer state
 * and the messages that list a throttled copy. The readers accept every header as JSON, which release 0.4.0 sends while
 * its connection is being opened. This class is stateless.
 */
public final class BinaryHeaders {
  /**
   * The magic byte of a binary header. Neither JSON nor a {@link BinaryFrame} can start with this byte. A different
   * field layout needs a different magic byte.
   */
  private static final byte MAGIC = (byte) 0xB1;
  /** Takes the place of an absent {@link FetchRequest#copyBytes} if another field follows. */
  private static final int NO_COPY_BYTES = -1;

  private BinaryHeaders() {
  }

  /** A decoded header and the record batches that follow it. */
  public record WithBatches<T>(T header, ByteBuffer batches) {}

  static boolean isBinary(byte[] body) {
    return body.length > 0 && body[0] == MAGIC;
  }

  public static ByteBuffer write(FetchRequest request) {
    FetchRequest.Session session = request.session();
    if (session == null || needsJson(request)) {
      return ByteBuffer.wrap(WireJson.write(request));
    }
    FieldWriter out = begin().string(request.clusterId()).int32(request.brokerId()).int64(request.brokerEpoch())
        .int64(request.requestSeq()).int32(request.maxWaitMs()).int32(request.minBytes()).int32(request.maxBytes())
        .int32(request.partitions().size());
    for (FetchRequest.Partition one : request.partitions()) {
      out.uuid(one.topicId()).int32(one.partition()).uuid(one.replicaIncarnation()).int32(one.currentLeaderEpoch())
          .int64(one.fetchOffset()).int32(one.lastFetchedEpoch()).int64(one.durableOffset())
          .int64(one.knownHighWatermark()).int64(one.logStartOffset()).int32(one.maxBytes());
    }
    out.int64(session.id()).int32(session.round());
    boolean hasReaders = false;
    for (FetchRequest.Partition one : request.partitions()) {
      Long horizon = one.knownRemovalHorizon();
      if (horizon == null) {
        return out.finish();
      }
      out.int64(horizon);
      hasReaders |= one.hasReaders();
    }
    if (hasReaders || hasOptionalFields(request)) {
      request.partitions().forEach(one -> out.flag(one.hasReaders()));
    }
    Integer copyBytes = request.copyBytes();
    if (hasOptionalFields(request)) {
      out.int32(copyBytes == null ? NO_COPY_BYTES : copyBytes);
    }
    if (session.fetcher() != 0) {
      return out.flag(request.declinesConsumers()).int32(session.fetcher()).finish();
    }
    return (request.declinesConsumers() ? out.flag(true) : out).finish();
  }

  private static boolean hasOptionalFields(FetchRequest request) {
    return request.copyBytes() != null || request.declinesConsumers() || request.fetcher() != 0;
  }

  private static boolean needsJson(FetchRequest request) {
    for (FetchRequest.Partition one : request.partitions()) {
      if (one.producers() != null || one.copyEnd() != null || one.matchingEnd() != null
          || (one.knownRemovalHorizon() == null && hasOptionalFields(request))) {
        return true;
      }
    }
    return false;
  }

  /** Encodes the header that precedes the batches in a fetch response. */
  public static ByteBuffer write(FetchResponse response) {
    if (response.copyBytes() != null) {
      return ByteBuffer.wrap(BinaryFrame.head(response));
    }
    FieldWriter out = begin().int32(response.partitions().size());
    for (FetchResponse.Partition one : response.partitions()) {
      if (one.error() != null || one.diverging() != null || one.removalHorizon() != null || one.copyEnd() != null) {
        return ByteBuffer.wrap(BinaryFrame.head(response));
      }
      out.uuid(one.topicId()).int32(one.partition()).int32(one.leaderEpoch()).int64(one.highWatermark())
          .int64(one.logStartOffset()).int32(one.recordsLength());
    }
    return out.flag(response.sessionGoesOn()).finish();
  }

  /** Encodes the header that precedes the batches in a forwarded append. */
  public static ByteBuffer write(ForwardAppendRequest request) {
    if (request.transactionalId() != null) { // the binary layout has no field for the id
      return ByteBuffer.wrap(BinaryFrame.head(request));
    }
    FieldWriter out = begin().string(request.clusterId()).int32(request.fromBroker()).int32(request.acks())
        .int32(request.timeoutMs()).int32(request.items().size());
    for (ForwardAppendRequest.Item one : request.items()) {
      out.uuid(one.topicId()).int32(one.partition()).int32(one.length());
    }
    return clients(out, request.clients()).finish();
  }

  static FieldWriter clients(FieldWriter out, @Nullable List<Caller> clients) {
    out.flag(clients != null);
    if (clients != null) {
      out.int32(clients.size());
      for (Caller client : clients) {
        out.string(client.principal()).int32(client.groups().size());
        client.groups().forEach(out::string);
        out.string(client.host());
      }
    }
    return out;
  }

  public static ByteBuffer write(ForwardAppendResponse response) {
    FieldWriter out = begin().int32(response.items().size());
    for (ForwardAppendResponse.Item one : response.items()) {
      if (one.error() != null) {
        return ByteBuffer.wrap(WireJson.write(response));
      }
      Long timeMs = one.timeMs();
      out.int64(one.baseOffset()).int32(one.leaderEpoch()).flag(timeMs != null);
      if (timeMs != null) {
        out.int64(timeMs);
      }
      out.flag(one.timeToAll());
    }
    return out.finish();
  }

  private static FieldWriter begin() {
    return new FieldWriter().int8(MAGIC);
  }

  public static FetchRequest fetchRequest(byte[] body) throws IOException {
    if (!isBinary(body)) {
      return WireJson.read(body, FetchRequest.class);
    }
    FieldReader in = new FieldReader(body, 1);
    FetchRequest request = new FetchRequest(in.string(), in.int32(), in.int64(), in.int64(), in.int32(), in.int32(),
        in.int32(), positions(in), new FetchRequest.Session(in.int64(), in.int32()));
    List<FetchRequest.Partition> positions = request.partitions();
    for (int i = 0; i < positions.size() && in.hasMore(); i++) {
      positions.set(i, positions.get(i).withKnownRemovalHorizon(in.int64()));
    }
    for (int i = 0; i < positions.size() && in.hasMore(); i++) {
      if (in.flag()) {
        positions.set(i, positions.get(i).withReaders());
      }
    }
    if (!in.hasMore()) {
      return request;
    }
    int copyBytes = in.int32();
    boolean declinesConsumers = in.hasMore() && in.flag();
    FetchRequest.Session session = Objects.requireNonNull(request.session());
    return new FetchRequest(request.clusterId(), request.brokerId(), request.brokerEpoch(), request.requestSeq(),
        request.maxWaitMs(), request.minBytes(), request.maxBytes(), positions,
        new FetchRequest.Session(session.id(), session.round(), in.hasMore() ? in.int32() : 0),
        copyBytes == NO_COPY_BYTES ? null : copyBytes, declinesConsumers);
  }

  private static List<FetchRequest.Partition> positions(FieldReader in) throws IOException {
    List<FetchRequest.Partition> partitions = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      partitions.add(new FetchRequest.Partition(in.uuid(), in.int32(), in.uuid(), in.int32(), in.int64(), in.int32(),
          in.int64(), in.int64(), in.int64(), in.int32()));
    }
    return partitions;
  }

  public static WithBatches<FetchResponse> fetchResponse(byte[] body) throws IOException {
    if (!isBinary(body)) {
      return framed(body, FetchResponse.class);
    }
    FieldReader in = new FieldReader(body, 1);
    List<FetchResponse.Partition> partitions = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      partitions.add(new FetchResponse.Partition(in.uuid(), in.int32(), null, in.int32(), in.int64(), in.int64(), null,
          in.int32()));
    }
    return new WithBatches<>(new FetchResponse(partitions, in.flag()), in.rest());
  }

  public static WithBatches<ForwardAppendRequest> appendRequest(byte[] body) throws IOException {
    if (!isBinary(body)) {
      return framed(body, ForwardAppendRequest.class);
    }
    FieldReader in = new FieldReader(body, 1);
    return new WithBatches<>(new ForwardAppendRequest(in.string(), in.int32(), in.int32(), in.int32(), items(in),
        in.flag() ? clients(in) : null), in.rest());
  }

  private static List<ForwardAppendRequest.Item> items(FieldReader in) throws IOException {
    List<ForwardAppendRequest.Item> items = new ArrayList<>(1);
    for (int left = in.count(); left > 0; left--) {
      items.add(new ForwardAppendRequest.Item(in.uuid(), in.int32(), in.int32()));
    }
    return items;
  }

  static List<Caller> clients(FieldReader in) throws IOException {
    List<Caller> clients = new ArrayList<>(1);
    for (int left = in.count(); left > 0; left--) {
      String principal = in.string();
      Set<String> groups = new HashSet<>();
      for (int more = in.count(); more > 0; more--) {
        groups.add(in.string());
      }
      clients.add(new Caller(principal, groups, in.string()));
    }
    return clients;
  }

  public static ForwardAppendResponse appendResponse(byte[] body) throws IOException {
    if (!isBinary(body)) {
      return WireJson.read(body, ForwardAppendResponse.class);
    }
    FieldReader in = new FieldReader(body, 1);
    List<ForwardAppendResponse.Item> items = new ArrayList<>(1);
    for (int left = in.count(); left > 0; left--) {
      items.add(new ForwardAppendResponse.Item(null, null, in.int64(), in.int32(), in.flag() ? in.int64() : null,
          in.flag(), null));
    }
    return new ForwardAppendResponse(items);
  }

  private static <T> WithBatches<T> framed(byte[] body, Class<T> type) throws IOException {
    BinaryFrame frame = BinaryFrame.parse(body);
    return new WithBatches<>(frame.header(type), frame.payload());
  }
}
