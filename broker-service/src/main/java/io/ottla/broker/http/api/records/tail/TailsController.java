package io.ottla.broker.http.api.records.tail;

import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.GroupTail;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ChangesState;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.records.read.DecodeParameter;
import io.ottla.broker.http.api.records.read.FilterParameters;
import io.ottla.broker.http.api.records.read.PartitionSelection;
import io.ottla.broker.http.api.records.read.ReadParameters;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.TopicRecordsController;
import io.ottla.broker.records.RecordGateway;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * The REST controller for live tails. The tails of a partition and of a topic share their paths with ordinary reads,
 * but OpenAPI allows one operation per path. They are therefore documented under the equivalent paths with a trailing
 * slash, which leaves the read methods of generated clients unchanged.
 */
@RestController
public final class TailsController {
  private static final String SWAGGER_UI = " Swagger UI shows a response only when it has ended, so the example "
      + "specifies `follow=false`.";

  private final TailRequests tails;
  private final GroupFacade groups;
  private final RecordsController reads;
  private final TopicRecordsController topicReads;

  TailsController(TailRequests tails, GroupFacade groups, RecordsController reads, TopicRecordsController topicReads) {
    this.tails = tails;
    this.groups = groups;
    this.reads = reads;
    this.topicReads = topicReads;
  }

  @Tag(name = "Records")
  @Operation(operationId = "tailPartition", summary = "Stream the records of a partition", description = """
      A read becomes a live tail if `Accept` prefers `text/event-stream` or `application/x-ndjson`. The trailing slash \
      is optional. The broker sends each record as soon as it is committed. A client can resume after any event, at \
      any broker, without missing or repeating a record.""" + SWAGGER_UI)
  @Parameter(name = "offset", in = ParameterIn.QUERY, example = "earliest",
      description = "A number, `earliest`, `latest`, or `-N` for N records before the end.",
      schema = @Schema(implementation = String.class, defaultValue = "latest"))
  @TailParameters.Resumable
  @TailParameters.Described
  @ReadParameters.Isolated
  @TailParameters.Polyfilled
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @FilterParameters.Described
  @ApiDoc(headers = ResponseHeader.TOPIC_ID, errors = ErrorResponse.TRIMMED)
  @GetMapping("/topics/{topic}/partitions/{partition}/records/")
  void partition(RecordGateway records, @PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    reads.read(records, topic, partition, request, response);
  }

  @Tag(name = "Records")
  @Operation(operationId = "tailTopic", summary = "Stream the records of all partitions", description = """
      Sends each record as it arrives, with a cursor as the id of its event. With more than 64 partitions, only \
      `position` events have an id.""" + SWAGGER_UI)
  @Parameter(name = "offset", in = ParameterIn.QUERY, description = "Without a cursor: `earliest` or `latest`.",
      example = "earliest", schema = @Schema(implementation = String.class, defaultValue = "latest"))
  @Parameter(name = "cursor", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "The header `Next-Cursor` of a read, or the id of an event.")
  @TailParameters.Resumable
  @TailParameters.Described
  @ReadParameters.Isolated
  @TailParameters.Polyfilled
  @PartitionSelection.Described
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @FilterParameters.Described
  @ApiDoc(headers = ResponseHeader.TOPIC_ID, errors = ErrorResponse.TRIMMED_IN_TOPIC)
  @GetMapping("/topics/{topic}/records/")
  void topic(RecordGateway records, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    topicReads.read(records, topic, request, response);
  }

  @Tag(name = "Consumers")
  @Operation(operationId = "tailGroup", summary = "Stream records as a member of a group", description = """
      The connection joins the group, receives the records of its share of the partitions, and leaves the group when \
      it closes. The first event, `member`, names the consumer. Events have no ids, because the group's offsets are \
      the position.""" + SWAGGER_UI)
  @Parameter(name = "topics", in = ParameterIn.QUERY, required = true, example = "orders",
      description = "The topics, separated by commas.", schema = @Schema(implementation = String.class))
  @Parameter(name = "offset", in = ParameterIn.QUERY, example = "earliest",
      description = "The start in a partition in which the group has no offset: `earliest` or `latest`.",
      schema = @Schema(implementation = String.class, defaultValue = "latest"))
  @Parameter(name = "commit", in = ParameterIn.QUERY, required = true, example = "manual",
      description = "`auto` commits the records that were written to the connection, even if the client never "
          + "processes them. With `manual`, the client commits as the consumer that the `member` event names.",
      schema = @Schema(implementation = String.class))
  @TailParameters.Described
  @ReadParameters.Isolated
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @FilterParameters.Described
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @ChangesState
  @GetMapping("/consumers/{group}/records")
  void group(@Parameter(example = "dashboards") @PathVariable String group, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    if (request.getMethod().equals("HEAD")) {
      response.setHeader("Allow", "GET");
      throw ErrorCode.METHOD_NOT_ALLOWED.exception("Method HEAD is not allowed on this path, because a request joins "
          + "the group.");
    }
    TailType type = Accept.namedTail(request);
    if (type == null) {
      throw ErrorCode.NOT_ACCEPTABLE.exception("This endpoint returns " + TailType.SSE + " or " + TailType.LINES
          + ". Name one of them in the Accept header.");
    }
    if (group.chars().anyMatch(Character::isISOControl)) {
      throw ErrorCode.INVALID_GROUP_ID.exception("Group names must not contain control characters.");
    }
    TailParameters query = TailParameters.of(type, request);
    if (query.filter() != null) {
      query.filter().requireQuotedText(); // the group commits the records that a mistaken filter skips
    }
    String offset = offsetReset(request);
    List<String> topics = topics(request);
    boolean autoCommit = autoCommit(request);
    topics.forEach(topic -> tails.awaitMetadata(request, topic, 0));
    tails.open(topics, group, query, request, response, session -> {
      GroupTail tail = new GroupTail(groups, session, group, query.format().name(), offset, autoCommit);
      tail.join(query.filter() == null ? "" : query.filter().text().strip());
      return new TailRequests.Prepared(null, tail::start);
    });
  }

  private static String offsetReset(HttpServletRequest request) {
    String value = Objects.requireNonNullElse(QueryParameters.text(request, "offset"), "latest");
    if (!value.equals("latest") && !value.equals("earliest")) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'offset' must be latest or earliest.");
    }
    return value;
  }

  /** The parameter has no default: {@code auto} can skip records, and {@code manual} needs a client that commits. */
  private static boolean autoCommit(HttpServletRequest request) {
    return switch (QueryParameters.text(request, "commit")) {
      case "auto" -> true;
      case "manual" -> false;
      case null, default -> throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'commit' is required, "
          + "and must be auto or manual. With commit=auto, the broker commits records as it sends them, so the group "
          + "skips any records that the client has not processed when it disconnects. With commit=manual, the client "
          + "commits with POST /consumers/{group}/instances/{name}/offsets, and uncommitted records are sent again.");
    };
  }

  private static List<String> topics(HttpServletRequest request) {
    String text = QueryParameters.text(request, "topics");
    SortedSet<String> names = new TreeSet<>(List.of((text == null ? "" : text).split(",", -1)));
    if (names.contains("") || request.getParameterValues("topics").length > 1) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'topics' must occur once and list the "
          + "topics, separated by commas, such as topics=orders,payments.");
    }
    return List.copyOf(names);
  }
}
