package io.ottla.broker.http.api.records.tail;

import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.records.read.FilterParameters;
import io.ottla.broker.http.api.records.read.PaginationHeaders;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.TailOpener;
import io.ottla.broker.http.api.records.read.TopicCursor;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.tail.AuthorizedTail;
import io.ottla.broker.records.tail.TailEvents.Gap;
import io.ottla.broker.records.tail.TailFacade;
import io.ottla.broker.records.tail.TailFilter;
import io.ottla.broker.records.tail.TailOutput;
import io.ottla.broker.records.tail.TailSession;
import io.ottla.broker.records.tail.Tails;
import io.ottla.broker.records.tail.TopicTail;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicImage;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Opens live tails. The request's thread validates the start position, so that an error is an ordinary response. It
 * then sends the headers and passes the connection to the tail's own thread.
 */
public final class TailRequests implements TailOpener {
  private static final Pattern PARTITION_ID = Pattern.compile("(\\d{1,19})@([0-9a-fA-F-]{36})");

  private final RecordFacade recordFacade;
  private final TailFacade tailFacade;
  private final Tails tails;
  private final StartedInterceptor started;
  private final Decodings decodings;

  TailRequests(RecordFacade recordFacade, TailFacade tailFacade, Tails tails, StartedInterceptor started,
      Decodings decodings) {
    this.decodings = decodings;
    this.recordFacade = recordFacade;
    this.tailFacade = tailFacade;
    this.tails = tails;
    this.started = started;
  }

  /**
   * A tail that is ready to stream.
   *
   * @param ids formats an event id, or is null if the events have none
   * @param start starts the tail's thread, which then owns the session
   */
  record Prepared(@Nullable Function<List<ReadPosition>, String> ids,
      BiConsumer<TailOutput, @Nullable TailFilter> start) {}

  @Override
  public void partition(ReadCommand command, TailType type, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    TailParameters query = TailParameters.of(type, request);
    String lastId = QueryParameters.lastEventId(request);
    TopicCursor resumed = lastId == null ? null : partitionId(lastId, command.partition());
    open(List.of(command.topic()), null, query, request, response, session -> {
      TopicImage topic = session.topics().getFirst();
      if (topic.partition(command.partition()).isEmpty()) {
        throw ErrorCode.UNKNOWN_PARTITION.exception("Partition " + command.partition() + " not found.");
      }
      UUID topicId = requireId(topic, resumed == null ? command.topicId() : resumed.topicId());
      TopicTail tail = new TopicTail(session,
          resumed == null ? List.of(new ReadPosition(command.partition(), command.from())) : resumed.positions(),
          false);
      tail.locateStart(resumed != null, System.currentTimeMillis());
      if (resumed == null && command.from() instanceof OffsetSpec.At && !tail.cursor().gaps().isEmpty()) {
        throw RecordsController.outOfRange(recordFacade.forClient(AuthenticationFilter.context(request)), command,
            ErrorCode.OFFSET_TRIMMED, request, response);
      }
      response.setHeader("Topic-Id", topicId.toString());
      return new Prepared(id -> id.getFirst().from() + "@" + topicId, tail::start);
    });
  }

  @Override
  public void topic(TopicReadCommand command, TailType type, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    long startMs = System.currentTimeMillis();
    TailParameters query = TailParameters.of(type, request);
    String lastId = QueryParameters.lastEventId(request);
    TopicCursor resumed = lastId == null ? null : topicId(lastId);
    IntPredicate selected =
        partition -> !command.listedOnly() || command.positions().stream().anyMatch(at -> at.partition() == partition);
    List<ReadPosition> given = (resumed == null ? command.positions() : resumed.positions()).stream()
        .filter(at -> selected.test(at.partition())).toList();
    int highest = given.stream().mapToInt(ReadPosition::partition).max().orElse(0);
    awaitMetadata(request, command.topic(), highest);
    open(List.of(command.topic()), null, query, request, response, session -> {
      TopicImage topic = session.topics().getFirst();
      UUID topicId = requireId(topic, resumed == null ? command.topicId() : resumed.topicId());
      if (highest >= topic.partitions().size()) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("The start position names partition " + highest
            + ", but topic " + topic.name() + " has " + topic.partitions().size() + " partitions.");
      }
      // A partition that an event id omits was added later, so the client has missed any records removed from it.
      Map<Integer, ReadPosition> start = new TreeMap<>();
      OffsetSpec omitted = resumed == null ? command.start() : new OffsetSpec.At(0);
      IntStream.range(0, topic.partitions().size()).filter(selected)
          .forEach(partition -> start.put(partition, new ReadPosition(partition, omitted)));
      given.forEach(at -> start.put(at.partition(), at));
      TopicTail tail = new TopicTail(session, List.copyOf(start.values()), !command.listedOnly());
      tail.locateStart(resumed != null, startMs);
      Function<List<ReadPosition>, String> ids = id -> new TopicCursor(id, topicId).text(startMs);
      var _ = ids.apply(tail.cursor().position()); // throws if the topic has too many partitions for a cursor
      List<Gap> gaps = resumed == null && !given.isEmpty() ? tail.cursor().gaps() : List.of();
      if (!gaps.isEmpty()) {
        tail.cursor().position().forEach(at -> start.put(at.partition(), at));
        gaps.forEach(gap -> start.put(gap.partition(), new ReadPosition(gap.partition(), new OffsetSpec.At(gap.to()))));
        PaginationHeaders.at(new TopicCursor(List.copyOf(start.values()), topicId), startMs, request, response);
        Gap first = gaps.getFirst();
        throw ErrorCode.OFFSET_TRIMMED.exception("Offset " + first.from() + " of partition " + first.partition()
            + " was removed; the cursor in this response continues at " + first.to() + ".");
      }
      response.setHeader("Topic-Id", topicId.toString());
      return new Prepared(ids, tail::start);
    });
  }

  /** Catches up with the controllers if this broker does not know the partition, which may have just been created. */
  void awaitMetadata(HttpServletRequest request, String topic, int partition) {
    try {
      started.admit(request, topic, Integer.toString(partition));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("This broker is stopping.");
    }
  }

  /** Admits a tail, prepares it and streams it. Nothing stays reserved if a step throws. */
  void open(List<String> topics, @Nullable String group, TailParameters query, HttpServletRequest request,
      HttpServletResponse response, Function<TailSession, Prepared> prepare) throws IOException {
    RequestContext context = AuthenticationFilter.context(request);
    StreamedResponse body = new StreamedResponse(context, query.type(), request);
    AuthorizedTail access = tailFacade.forClient(context, body, topics, group);
    Runnable release = access::close;
    try {
      TailSession session = tails.session(topics, query.options(), access);
      release = session::release;
      Prepared tail = prepare.apply(session);
      TailFilter filter = filter(query, group != null, context, body, response);
      if (!body.prepare(request, response)) {
        return;
      }
      tail.start().accept(new TailWriter(body, query, RecordFormat.of(request, query.format(), decodings),
          tail.ids(), ErrorResponseWriter.detached(request),
          decodings.forReader(context.caller(), query.decode()), session), filter);
      release = () -> {};
      body.detach(request, response, session.memory());
    } finally {
      release.run();
    }
  }

  private @Nullable TailFilter filter(TailParameters query, boolean ofGroup, RequestContext context,
      StreamedResponse body,
      HttpServletResponse response) {
    RecordFilter filter = query.filter();
    if (filter == null) {
      return null;
    }
    response.setHeader(FilterParameters.APPLIED, "true");
    // A group would commit a skipped record, and a client without events would not learn of it.
    boolean strict = ofGroup || !query.hasEvents();
    // The scanned bytes count as part of the response, so that the quota also limits a tail without matches.
    return new TailFilter(filter, decodings.forReader(context.caller(), query.tested()), strict,
        body::addExtraBytes);
  }

  private static UUID requireId(TopicImage topic, @Nullable UUID wanted) {
    if (wanted != null && !wanted.equals(topic.id())) {
      throw ErrorCode.UNKNOWN_TOPIC_ID.exception("Topic " + topic.name() + " with id " + wanted + " was deleted. The "
          + "new topic of that name has different offsets; read it from offset=earliest, with topic_id=" + topic.id()
          + ".");
    }
    return topic.id();
  }

  private static TopicCursor partitionId(String text, int partition) {
    Matcher id = PARTITION_ID.matcher(text);
    try {
      if (id.matches()) {
        return new TopicCursor(List.of(new ReadPosition(partition, new OffsetSpec.At(Long.parseLong(id.group(1))))),
            UUID.fromString(id.group(2)));
      }
    } catch (IllegalArgumentException e) {
      // rejected below
    }
    throw malformedId("58@<topic id>");
  }

  private static TopicCursor topicId(String text) {
    try {
      if (text.contains("@")) {
        return TopicCursor.parse(text);
      }
    } catch (OttlaException e) {
      // rejected below
    }
    throw malformedId("0:58,12,8@<topic id>");
  }

  private static OttlaException malformedId(String example) {
    return ErrorCode.INVALID_QUERY_PARAMETER.exception("Last-Event-ID, 'lastEventId' and 'last_event_id' must be the "
        + "id of an event of this tail, such as " + example + ".");
  }
}
