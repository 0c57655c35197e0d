package io.ottla.broker.http.outbound;

import static io.ottla.broker.golden.SampleValues.CLIENTS;
import static io.ottla.broker.golden.SampleValues.CLUSTER;
import static io.ottla.broker.golden.SampleValues.TIME_MS;
import static io.ottla.broker.golden.SampleValues.TOPIC_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.golden.GoldenFile.Conversion;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCallJson;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.BinaryHeaders.WithBatches;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadManyResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;
import io.ottla.common.wire.replica.GuardedMessages;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The golden samples of replica fetches, of the requests that are forwarded to a leader, and of error responses. */
record ReplicaSamples(GoldenFile golden) {
  /** The codecs do not parse the record batches that follow a header. */
  private static final String BATCHES = "batches";
  private static final int LENGTH = BATCHES.length();

  /** Release 0.4.0 sends the JSON forms while its connection is being opened, and responds to JSON with JSON. */
  void check() {
    fetch("json", false);
    fetch("binary", true);
    append("json", false);
    append("binary", true);
    push();
    guardedAppend();
    read();
    golden.checkJson("delete-records request", new DeleteRecordsRequest(CLUSTER, TOPIC_ID, 3, 41, CLIENTS));
    golden.checkJson("delete-records response", new DeleteRecordsResponse(41));
    golden.check("error response", new ErrorReply(ErrorCode.BUSY, "reason", new LeaderAddress(1, 2, "host", 9_093)),
        WireJson::write, bytes -> new PeerResponse(503, bytes).error());
  }

  private void push() {
    golden.check("push", new Push(101, 2, List.of(new Push.Partition(TOPIC_ID, 3, 12, 8, 44, 7, 42,
        ByteBuffer.wrap(BATCHES.getBytes(StandardCharsets.UTF_8))))), one -> {
          ByteArrayOutputStream body = new ByteArrayOutputStream();
          Arrays.stream(one.encode()).forEach(part -> body.writeBytes(bytes(part.duplicate())));
          return body.toByteArray();
        }, Push::decode);
    golden.check("report request",
        new Report(CLUSTER, 102, 11, List.of(new Report.Partition(TOPIC_ID, 3, 12, 45, 42, 10, true))),
        one -> bytes(one.encode()), Report::decode);
  }

  private void fetch(String form, boolean binary) {
    var positions = List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024));
    BiConsumer<String, FetchRequest> request = (name, sample) -> golden.check("fetch request " + form + name, sample,
        one -> binary ? bytes(BinaryHeaders.write(one)) : WireJson.write(one), BinaryHeaders::fetchRequest);
    request.accept("", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096, positions,
        new FetchRequest.Session(13, FetchRequest.Session.HURRY)));
    request.accept(" without session", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096, positions));
    request.accept(" removal horizon", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L)),
        new FetchRequest.Session(13, 1)));
    var unread = new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L);
    request.accept(" readers", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(unread, unread.withReaders()), new FetchRequest.Session(13, 1)));
    request.accept(" producer state", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L,
            new FetchRequest.Producers(60, 50, 1_001))),
        new FetchRequest.Session(13, 1)));
    request.accept(" copy end", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L, null,
            false, 90L, null)),
        new FetchRequest.Session(13, 1), 512));
    request.accept(" matching end", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L, null,
            false, null, 35L)),
        new FetchRequest.Session(13, 1)));
    request.accept(" copy bytes", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096,
        List.of(new FetchRequest.Partition(TOPIC_ID, 3, new UUID(5, 6), 8, 44, 7, 43, 42, 10, 1_024, 30L)),
        new FetchRequest.Session(13, 1), 512));
    request.accept(" declines consumers", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096, List.of(unread),
        new FetchRequest.Session(13, 1), null, true));
    request.accept(" fetcher", new FetchRequest(CLUSTER, 101, 11, 12, 500, 2, 4_096, List.of(unread),
        new FetchRequest.Session(13, 1, 3)));
    withBatches("fetch response " + form + " copy bytes",
        new FetchResponse(List.of(new FetchResponse.Partition(TOPIC_ID, 3, null, 8, 42, 10, null, LENGTH)), true, 7),
        one -> binary ? BinaryHeaders.write(one) : ByteBuffer.wrap(BinaryFrame.head(one)),
        BinaryHeaders::fetchResponse);

    BiConsumer<String, FetchResponse.Partition> response = (name, sample) -> withBatches(
        "fetch response " + form + name, new FetchResponse(List.of(sample), true),
        one -> binary ? BinaryHeaders.write(one) : ByteBuffer.wrap(BinaryFrame.head(one)),
        BinaryHeaders::fetchResponse);
    response.accept("", new FetchResponse.Partition(TOPIC_ID, 3, null, 8, 42, 10, null, LENGTH));
    response.accept(" removal horizon", new FetchResponse.Partition(TOPIC_ID, 3, null, 8, 42, 10, null, LENGTH, 31L));
    response.accept(" copy end", new FetchResponse.Partition(TOPIC_ID, 3, null, 8, 42, 10, null, LENGTH, null, 90L));
    response.accept(" error",
        new FetchResponse.Partition(TOPIC_ID, 3, ErrorCode.OFFSET_OUT_OF_RANGE, 8, 42, 10, null, LENGTH));
    response.accept(" diverging",
        new FetchResponse.Partition(TOPIC_ID, 3, null, 8, 42, 10, new FetchResponse.Diverging(6, 40), LENGTH));
  }

  private void append(String form, boolean binary) {
    var items = List.of(new ForwardAppendRequest.Item(TOPIC_ID, 3, LENGTH));
    BiConsumer<String, ForwardAppendRequest> request = (name, sample) -> withBatches("append request " + form + name,
        sample, one -> binary ? BinaryHeaders.write(one) : ByteBuffer.wrap(BinaryFrame.head(one)),
        BinaryHeaders::appendRequest);
    request.accept("", new ForwardAppendRequest(CLUSTER, 101, -1, 500, items, CLIENTS));
    request.accept(" without principals", new ForwardAppendRequest(CLUSTER, 101, 1, 500, items, null));
    request.accept(" of an atomic write", new ForwardAppendRequest(CLUSTER, 101, -1, 500, items, CLIENTS, "write"));

    BiConsumer<String, ForwardAppendResponse.Item> response = (name, sample) -> golden.check(
        "append response " + form + name, new ForwardAppendResponse(List.of(sample)),
        one -> binary ? bytes(BinaryHeaders.write(one)) : WireJson.write(one), BinaryHeaders::appendResponse);
    response.accept("", new ForwardAppendResponse.Item(null, null, 41, 8, TIME_MS, true, null));
    response.accept(" without time", new ForwardAppendResponse.Item(null, null, 41, 8, null, false, null));
    response.accept(" error", new ForwardAppendResponse.Item(ErrorCode.INVALID_REQUEST, "reason", -1, -1, null, false,
        List.of(new ForwardAppendResponse.RejectedRecord(2, ErrorCode.NOT_AUTHORIZED, "detail"))));
  }

  private void guardedAppend() {
    withBatches("guarded-append request",
        new GuardedMessages.Request(CLUSTER, TOPIC_ID, 3, 500, false, 41, true, 6, CLIENTS, null),
        GuardedMessages::write,
        GuardedMessages::request);
    withBatches("guarded-append request lookup",
        new GuardedMessages.Request(CLUSTER, TOPIC_ID, 3, 500, true, GuardOptions.ANY_OFFSET, false, 6, null, null),
        GuardedMessages::write, GuardedMessages::request);
    withBatches("guarded-append request with a fence", new GuardedMessages.Request(CLUSTER, TOPIC_ID, 3, 500, false,
        GuardOptions.ANY_OFFSET, false, 6, null, new KeyFence(70, "orders-key")), GuardedMessages::write,
        GuardedMessages::request);
    guard("key", new WriteGuard.Key(new UUID(1, 2), TIME_MS, 3, 4, 5, 6, false));
    guard("one-time key", new WriteGuard.Key(new UUID(1, 2), TIME_MS, 3, 4, 5, 6, true));
    guard("session", new WriteGuard.Session(new UUID(1, 2), TIME_MS, 3, 4));
    guard("session with checksum", new WriteGuard.Session(new UUID(1, 2), TIME_MS, 3, 4, 5));
    outcome("known", new GuardedMessages.Response(GuardedMessages.Response.KNOWN, 0,
        List.of(new GuardedMessages.Run(1, 2, 41, 6, TIME_MS, true),
            new GuardedMessages.Run(3, 4, 43, 6, null, false))),
        new GuardedOutcome.Known(List.of(new GuardedOutcome.Run(1, 2, 41, 6, new AssignedTimestamp(TIME_MS, true)),
            new GuardedOutcome.Run(3, 4, 43, 6, null))));
    outcome("superseded", rejection(GuardedMessages.Response.SUPERSEDED), new GuardedOutcome.Superseded(9));
    outcome("sequence gap", rejection(GuardedMessages.Response.SEQUENCE_GAP), new GuardedOutcome.SequenceGap(9));
    outcome("fenced", rejection(GuardedMessages.Response.FENCED), new GuardedOutcome.Fenced(9));
    outcome("offset mismatch", rejection(GuardedMessages.Response.OFFSET_MISMATCH),
        new GuardedOutcome.OffsetMismatch(9));
    golden.check("guarded-append response with window",
        (GuardedOutcome) new GuardedOutcome.WithWindow(new GuardedOutcome.Fenced(9), 61_000),
        _ -> bytes(GuardedMessages.write(
            new GuardedMessages.WithWindow(61_000, GuardedMessages.write(rejection(GuardedMessages.Response.FENCED))))),
        GuardedResponses::parse);
  }

  private void guard(String name, WriteGuard sample) {
    golden.check("guarded-append guard " + name, sample, guard -> {
      ByteBuffer out = ByteBuffer.allocate(GuardFormat.BYTES);
      GuardFormat.write(guard, out);
      return out.array();
    }, bytes -> requireNonNull(GuardFormat.read(ByteBuffer.wrap(bytes))));
  }

  private static GuardedMessages.Response rejection(int kind) {
    return new GuardedMessages.Response(kind, 9, List.of());
  }

  private void outcome(String name, GuardedMessages.Response response, GuardedOutcome outcome) {
    golden.check("guarded-append response " + name, outcome, _ -> bytes(GuardedMessages.write(response)),
        GuardedResponses::parse);
  }

  private void read() {
    var many = new ForwardReadRequest.Many(List.of(new ForwardReadRequest.Position(5, 43)), 8_192, 250);
    golden.checkJson("read request",
        new ForwardReadRequest(CLUSTER, TOPIC_ID, 3, 41, 4_096, 2, 500, null, null, null, false));
    golden.checkJson("read request with all fields",
        new ForwardReadRequest(CLUSTER, TOPIC_ID, 3, 41, 4_096, 2, 500, many,
            GroupCallJson.write(new GroupCall.DescribeGroup("billing")), CLIENTS, true));
    offset("at", new OffsetSpec.At(41));
    offset("earliest", OffsetSpec.earliest());
    offset("latest", OffsetSpec.latest());
    offset("before end", new OffsetSpec.BeforeEnd(5));
    offset("at time", new OffsetSpec.AtTime(TIME_MS));
    framed("read response", new ForwardReadResponse(41, 50, 10, 8, LENGTH, 45L));
    framed("read response without open transaction", new ForwardReadResponse(41, 50, 10, 8, LENGTH, null));
    framed("read response many",
        new ForwardReadManyResponse(List.of(new ForwardReadManyResponse.Part(null, null, 41, 50, 10, 8, LENGTH, 45L),
            new ForwardReadManyResponse.Part(ErrorCode.OFFSET_OUT_OF_RANGE, "reason", -1, -1, -1, -1, 0, null))));
  }

  private void offset(String name, OffsetSpec sample) {
    golden.check("read offset " + name, sample, offset -> WireJson.write(offset.wire()),
        bytes -> OffsetSpec.ofWire(WireJson.read(bytes, Long.class)));
  }

  private void framed(String name, Object header) {
    withBatches(name, header, one -> ByteBuffer.wrap(BinaryFrame.head(one)), bytes -> {
      BinaryFrame frame = BinaryFrame.parse(bytes);
      return new WithBatches<Object>(frame.header(header.getClass()), frame.payload());
    });
  }

  private <T> void withBatches(String name, T header, Function<T, ByteBuffer> encode,
      Conversion<byte[], WithBatches<T>> decode) {
    golden.check(name, new WithBatches<>(header, UTF_8.encode(BATCHES)),
        sample -> bytes(encode.apply(sample.header()), sample.batches()), decode);
  }

  private static byte[] bytes(ByteBuffer... parts) {
    ByteBuffer whole = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(parts).forEach(part -> whole.put(part.duplicate()));
    return whole.array();
  }
}
