package io.ottla.controller.http;

import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.controller.raft.EntryType;
import io.ottla.controller.raft.Envelope;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.VoteResult;
import io.ottla.controller.raft.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON codec of Raft messages. Reading validates every field, so a faulty peer causes an {@link IOException} and
 * never an invalid message.
 */
public final class RaftJson {
  private static final ObjectMapper MAPPER = WireJson.mapper().rebuild()
      .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES).annotationIntrospector(new RequiredPrimitives())
      .build();

  /** A missing term must not be read as term 0. */
  private static final class RequiredPrimitives extends JacksonAnnotationIntrospector {
    @Override
    public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      return member.getRawType().isPrimitive();
    }
  }

  /** The union of the fields of all request types. Each type uses only some of them. */
  private record Request(String clusterId, int fromId, UUID fromDirectoryId, int toId, UUID toDirectoryId, long term,
      long requestId, @Nullable Long proposedTerm, @Nullable Long lastLogIndex, @Nullable Long lastLogTerm,
      @Nullable Long prevIndex, @Nullable Long prevTerm, @Nullable List<Entry> entries, @Nullable Long leaderCommit,
      @Nullable Boolean transfer, @Nullable Chunk snapshot, @Nullable String host, @Nullable Integer port,
      @Nullable Long recoveryEpoch) {}

  /** The metadata of a snapshot chunk. The chunk's raw bytes follow the JSON header. */
  private record Chunk(long lastIndex, long lastTerm, long position, long totalBytes) {}

  /** A log entry, with its payload encoded as base64. */
  private record Entry(long index, long term, String type, byte[] payload) {}

  /** The union of the fields of all reply types. */
  private record Reply(String clusterId, int fromId, UUID fromDirectoryId, int toId, UUID toDirectoryId, long term,
      long requestId, @Nullable Boolean granted, @Nullable String result, @Nullable Boolean success,
      @Nullable Long matchIndex, @Nullable Long conflictTerm, @Nullable Long conflictIndex,
      @Nullable Chunk snapshot, @Nullable Boolean installed, @Nullable Boolean accepted,
      @Nullable String misaddressed, @Nullable Long recoveryEpoch) {}

  private RaftJson() {
  }

  /**
   * Warms up the codec by writing and reading each message type that an election needs. The first use in a process is
   * many times slower than later uses and would otherwise delay a failover.
   */
  public static void warmUp() {
    ReplicaKey self = new ReplicaKey(1, new UUID(0, 1));
    ReplicaKey peer = new ReplicaKey(2, new UUID(0, 2));
    Envelope request = new Envelope("rehearsal", self, peer, 1, 1);
    Envelope reply = request.reply(peer, 1);
    var entry = new LogEntry(1, 1, EntryType.DATA, new byte[1]);
    var preVote = new RaftMessage.PreVoteRequest(request, 1, 0, 0);
    var vote = new RaftMessage.VoteRequest(request, 0, 0, false);
    var append = new RaftMessage.AppendRequest(request, 0, 0, List.of(entry), 0);
    try {
      readPreVote(write(preVote));
      readVote(write(vote));
      readAppend(write(append));
      readReply(preVote, write(new RaftMessage.PreVoteReply(reply, true)));
      readReply(vote, write(new RaftMessage.VoteReply(reply, VoteResult.GRANTED)));
      readReply(append, write(new RaftMessage.AppendReply(reply, true, 1, 0, 0)));
    } catch (IOException e) {
      throw new IllegalStateException("the warm-up could not read a message that it had written", e);
    }
  }

  /** Encodes a request. A snapshot chunk is sent as the payload of a {@link BinaryFrame}. */
  public static byte[] write(RaftMessage.Request request) {
    ObjectNode out = json(request.envelope());
    byte[] json = WireJson.write(switch (request) {
      case RaftMessage.PreVoteRequest(_, long proposedTerm, long lastIndex, long lastTerm) ->
          out.put("proposedTerm", proposedTerm).put("lastLogIndex", lastIndex).put("lastLogTerm", lastTerm);
      case RaftMessage.VoteRequest(_, long lastIndex, long lastTerm, boolean transfer) ->
          out.put("lastLogIndex", lastIndex).put("lastLogTerm", lastTerm).put("transfer", transfer);
      case RaftMessage.AppendRequest(_, long prevIndex, long prevTerm, var entries, long leaderCommit) ->
          out.put("prevIndex", prevIndex).put("prevTerm", prevTerm)
              .putPOJO("entries", entries.stream().map(RaftJson::wire).toList()).put("leaderCommit", leaderCommit);
      case RaftMessage.SnapshotRequest(_, var id, long position, _, long totalBytes) ->
          out.putPOJO("snapshot", new Chunk(id.lastIndex(), id.lastTerm(), position, totalBytes));
      case RaftMessage.TimeoutNowRequest _ -> out;
      case RaftMessage.ObserveRequest(_, String host, int port) -> out.put("host", host).put("port", port);
    });
    return request instanceof RaftMessage.SnapshotRequest chunk
        ? ByteBuffer.allocate(BinaryFrame.PREFIX_LENGTH + json.length + chunk.bytes().length).putInt(json.length)
            .put(json).put(chunk.bytes()).array()
        : json;
  }

  public static byte[] write(RaftMessage.Reply reply) {
    ObjectNode out = json(reply.envelope());
    return WireJson.write(switch (reply) {
      case RaftMessage.PreVoteReply(_, boolean granted) -> out.put("granted", granted);
      case RaftMessage.VoteReply(_, VoteResult result) -> out.put("result", result.name());
      case RaftMessage.AppendReply(_, boolean success, long match, long conflictTerm, long conflictIndex) ->
          out.put("success", success).put("matchIndex", match).put("conflictTerm", conflictTerm)
              .put("conflictIndex", conflictIndex);
      case RaftMessage.SnapshotReply(_, var id, long nextPosition, boolean installed) ->
          out.putPOJO("snapshot", new Chunk(id.lastIndex(), id.lastTerm(), nextPosition, 0))
              .put("installed", installed);
      case RaftMessage.TimeoutNowReply(_, boolean campaigning) -> out.put("accepted", campaigning);
      case RaftMessage.ObserveReply(_, boolean accepted) -> out.put("accepted", accepted);
      case RaftMessage.MisaddressedReply(_, String reason) -> out.put("misaddressed", reason);
    });
  }

  private static ObjectNode json(Envelope envelope) {
    ObjectNode out = MAPPER.createObjectNode().put("clusterId", envelope.clusterId())
        .put("fromId", envelope.from().nodeId()).put("fromDirectoryId", envelope.from().directoryId().toString())
        .put("toId", envelope.to().nodeId()).put("toDirectoryId", envelope.to().directoryId().toString())
        .put("term", envelope.term()).put("requestId", envelope.requestId());
    return envelope.recoveryEpoch() == 0 ? out : out.put("recoveryEpoch", envelope.recoveryEpoch());
  }

  public static RaftMessage.Request readPreVote(byte[] body) throws IOException {
    return read(body, Request.class, in -> new RaftMessage.PreVoteRequest(envelope(in), position(in.proposedTerm()),
        position(in.lastLogIndex()), position(in.lastLogTerm())));
  }

  public static RaftMessage.Request readVote(byte[] body) throws IOException {
    return read(body, Request.class,
        in -> new RaftMessage.VoteRequest(envelope(in), position(in.lastLogIndex()), position(in.lastLogTerm()),
            present(in.transfer())));
  }

  public static RaftMessage.Request readSnapshot(byte[] body) throws IOException {
    BinaryFrame frame = BinaryFrame.parse(body);
    byte[] bytes = new byte[frame.payload().remaining()];
    frame.payload().get(bytes);
    return read(frame.header(), Request.class, in -> {
      Chunk chunk = present(in.snapshot());
      return new RaftMessage.SnapshotRequest(envelope(in), new SnapshotId(chunk.lastIndex(), chunk.lastTerm()),
          position(chunk.position()), bytes, position(chunk.totalBytes()));
    });
  }

  public static RaftMessage.Request readTimeoutNow(byte[] body) throws IOException {
    return read(body, Request.class, in -> new RaftMessage.TimeoutNowRequest(envelope(in)));
  }

  public static RaftMessage.Request readObserve(byte[] body) throws IOException {
    return read(body, Request.class, in -> {
      Envelope envelope = envelope(in);
      Voter address = new Voter(envelope.from(), present(in.host()), present(in.port()));
      return new RaftMessage.ObserveRequest(envelope, address.host(), address.port());
    });
  }

  public static RaftMessage.Request readAppend(byte[] body) throws IOException {
    return read(body, Request.class, in -> {
      long prevIndex = position(in.prevIndex());
      List<LogEntry> entries = new ArrayList<>();
      for (Entry entry : present(in.entries())) {
        LogEntry next = new LogEntry(entry.index(), entry.term(), EntryType.valueOf(present(entry.type())),
            present(entry.payload()));
        if (next.index() != prevIndex + entries.size() + 1) {
          throw new IllegalArgumentException("entries have a gap at " + next.index());
        }
        entries.add(next);
      }
      return new RaftMessage.AppendRequest(envelope(in), prevIndex, position(in.prevTerm()), List.copyOf(entries),
          position(in.leaderCommit()));
    });
  }

  /** Decodes the reply to the given request. Throws if the reply's envelope does not match the request. */
  public static RaftMessage.Reply readReply(RaftMessage.Request to, byte[] body) throws IOException {
    RaftMessage.Reply reply = read(body, Reply.class, in -> reply(to, in));
    Envelope sent = to.envelope();
    Envelope got = reply.envelope();
    boolean fits = got.requestId() == sent.requestId() && got.to().equals(sent.from())
        && (reply instanceof RaftMessage.MisaddressedReply
            || (got.from().equals(sent.to()) && got.clusterId().equals(sent.clusterId())));
    if (!fits) {
      throw new IOException("the reply " + got + " does not belong to the request " + sent);
    }
    return reply;
  }

  private static RaftMessage.Reply reply(RaftMessage.Request to, Reply in) {
    Envelope envelope = new Envelope(present(in.clusterId()),
        new ReplicaKey(in.fromId(), present(in.fromDirectoryId())),
        new ReplicaKey(in.toId(), present(in.toDirectoryId())), in.term(), in.requestId(),
        recoveryEpoch(in.recoveryEpoch()));
    String misaddressed = in.misaddressed();
    if (misaddressed != null) {
      return new RaftMessage.MisaddressedReply(envelope, misaddressed);
    }
    return switch (to) {
      case RaftMessage.PreVoteRequest _ -> new RaftMessage.PreVoteReply(envelope, present(in.granted()));
      case RaftMessage.VoteRequest _ -> new RaftMessage.VoteReply(envelope, VoteResult.valueOf(present(in.result())));
      case RaftMessage.AppendRequest _ -> new RaftMessage.AppendReply(envelope, present(in.success()),
          position(in.matchIndex()), position(in.conflictTerm()), position(in.conflictIndex()));
      case RaftMessage.SnapshotRequest _ -> {
        Chunk chunk = present(in.snapshot());
        yield new RaftMessage.SnapshotReply(envelope, new SnapshotId(chunk.lastIndex(), chunk.lastTerm()),
            position(chunk.position()), present(in.installed()));
      }
      case RaftMessage.TimeoutNowRequest _ -> new RaftMessage.TimeoutNowReply(envelope, present(in.accepted()));
      case RaftMessage.ObserveRequest _ -> new RaftMessage.ObserveReply(envelope, present(in.accepted()));
    };
  }

  private static Envelope envelope(Request in) {
    return new Envelope(present(in.clusterId()), new ReplicaKey(in.fromId(), present(in.fromDirectoryId())),
        new ReplicaKey(in.toId(), present(in.toDirectoryId())), position(in.term()), in.requestId(),
        recoveryEpoch(in.recoveryEpoch()));
  }

  private static long recoveryEpoch(@Nullable Long value) {
    return value == null ? 0 : position(value);
  }

  private static Entry wire(LogEntry entry) {
    return new Entry(entry.index(), entry.term(), entry.type().name(), entry.payload());
  }

  private static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("a field is missing");
    }
    return value;
  }

  private static long position(@Nullable Long value) {
    long number = present(value);
    if (number < 0) {
      throw new IllegalArgumentException("a position or term is negative");
    }
    return number;
  }

  private static <W, M> M read(byte[] body, Class<W> type, Function<W, M> toMessage) throws IOException {
    try {
      W fields = MAPPER.readValue(body, type);
      if (fields == null) {
        throw new IOException("empty message");
      }
      return toMessage.apply(fields);
    } catch (JacksonException | IllegalArgumentException e) {
      throw new IOException("invalid Raft message: " + e.getMessage(), e);
    }
  }
}
