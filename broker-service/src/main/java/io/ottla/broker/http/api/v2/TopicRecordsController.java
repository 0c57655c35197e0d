package io.ottla.broker.http.api.v2;

import io.ottla.broker.gateway.PartitionRecords;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.gateway.TopicReadCommand;
import io.ottla.broker.gateway.TopicReadResult;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorAnswer;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Record;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * Reads records of all partitions of a topic, without any state on the server: the cursor in each answer says where the
 * next begins.
 */
@RestController
public final class TopicRecordsController {
  private final PerRequest<RecordGateway> records;
  private final HttpLimits limits;

  /** Reads from {@code records}, within the limits. */
  public TopicRecordsController(PerRequest<RecordGateway> records, HttpLimits limits) {
    this.records = records;
    this.limits = limits;
  }

  /** Stateless fetch from a whole topic. */
  @GetMapping("/topics/{topic}/records")
  public void read(@PathVariable String topic, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    long beganMs = System.currentTimeMillis();
    EmbeddedFormat format = Accept.embedded(request, EmbeddedFormat.BINARY);
    request.setAttribute(ErrorAnswer.ANSWER_TYPE, format.mediaType());
    TopicReadCommand command = command(topic, request);
    HeldMemory memory = ApiFilter.memory(request);
    TopicReadResult result = records.of(request).readTopic(command, memory);
    if (result.lost() != null) {
      // a client that follows the headers of the refusal gets past what is lost
      ReadOn.at(new TopicCursor(result.next(), result.topicId()), beganMs, request, response);
      throw result.lost();
    }
    RecordsAnswer answer = RecordsAnswer.of(topic, result.records(), format, memory);
    List<ReadPosition> next = next(result, answer.shown(), answer.problem() != null);
    String problem = answer.problem();
    if (problem != null && answer.shown() == 0) {
      ReadPosition at = next.getFirst();
      long offset = ((OffsetSpec.At) at.from()).offset();
      next.set(0, new ReadPosition(at.partition(), new OffsetSpec.At(offset + 1)));
      ReadOn.at(new TopicCursor(next, result.topicId()), beganMs, request, response);
      throw RecordsController.undecodable(problem, topic, at.partition(), offset, "follow the Link header");
    }
    ReadOn.at(new TopicCursor(next, result.topicId()), beganMs, request, response);
    if (!result.unavailable().isEmpty()) {
      response.setHeader("Unavailable-Partitions",
          result.unavailable().stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
    answer.writeTo(request, response);
  }

  private TopicReadCommand command(String topic, HttpServletRequest request) {
    String text = request.getParameter(TopicCursor.PARAMETER);
    TopicCursor cursor = text == null ? null : TopicCursor.parse(text);
    UUID topicId = QueryParameters.uuid(request, ReadOn.TOPIC_ID_PARAMETER);
    if (cursor != null && topicId != null && !topicId.equals(cursor.topicId())) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'cursor' and 'topic_id' name different "
          + "topics.");
    }
    OffsetSpec start = start(request, cursor);
    ReadLimits bounds = ReadLimits.of(request, limits);
    return new TopicReadCommand(topic, cursor == null ? List.of() : cursor.positions(), start, bounds.maxBytes(),
        bounds.minBytes(), bounds.maxRecords(), bounds.timeoutMs(), cursor == null ? topicId : cursor.topicId());
  }

  /**
   * Where partitions begin that the cursor does not name: they are new since. Without a cursor, what the request says.
   */
  private static OffsetSpec start(HttpServletRequest request, @Nullable TopicCursor cursor) {
    Long timestamp = QueryParameters.timestamp(request);
    String offset = request.getParameter("offset");
    if ((cursor == null ? 0 : 1) + (timestamp == null ? 0 : 1) + (offset == null ? 0 : 1) > 1) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'cursor', 'offset' and 'timestamp' exclude "
          + "each other.");
    }
    if (timestamp != null) {
      return new OffsetSpec.AtTime(timestamp);
    }
    if (cursor != null || "earliest".equals(offset)) {
      return OffsetSpec.earliest();
    }
    if (offset == null || offset.equals("latest")) {
      return OffsetSpec.latest();
    }
    throw ErrorCode.INVALID_QUERY_PARAMETER.exception(
        "Query parameter 'offset' must be earliest or latest where all partitions are read; 'cursor' names offsets.");
  }

  /** Where to go on when only the first records of a result were shown. */
  private static List<ReadPosition> next(TopicReadResult result, int shown, boolean problemFirst) {
    List<ReadPosition> next = new ArrayList<>(result.next());
    int before = 0;
    for (PartitionRecords part : result.records()) {
      before += part.records().size();
    }
    for (PartitionRecords part : result.records().reversed()) {
      before -= part.records().size();
      int left = Math.max(0, shown - before);
      if (left < part.records().size()) {
        Record first = part.records().get(left);
        next.replaceAll(at -> at.partition() == part.partition()
            ? new ReadPosition(at.partition(), new OffsetSpec.At(first.offset()))
            : at);
        if (problemFirst && shown >= before) {
          while (next.getFirst().partition() != part.partition()) {
            Collections.rotate(next, -1);
          }
        }
      }
    }
    return next;
  }
}
