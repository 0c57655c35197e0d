package io.ottla.broker.http.console;

import io.ottla.broker.admission.SharedLimit;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.records.read.DecodeParameter;
import io.ottla.broker.http.api.records.read.ReadParameters;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.records.decode.DecodeMode;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.search.SearchQuery;
import io.ottla.broker.records.search.SearchScan;
import io.ottla.broker.records.search.TopicSearch;
import io.ottla.broker.records.tail.AuthorizedTail;
import io.ottla.broker.records.tail.TailFacade;
import io.ottla.broker.records.tail.TailSession;
import io.ottla.broker.records.tail.Tails;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.Caller;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * The REST controller for searches. A search runs as a live tail does: the request's thread validates it, so that an
 * error is an ordinary response, and then passes the connection to the search's own thread.
 */
@RestController
public final class SearchController {
  private static final int MAX_SEARCHES = 4;
  /** With the filter and the headers, a cursor must fit into the 16 KB of a request's head. */
  private static final int MAX_CURSOR_LENGTH = 12_000;

  private final SharedLimit searches = new SharedLimit(MAX_SEARCHES, "searches", "");
  private final TailFacade tailFacade;
  private final Tails tails;
  private final Decodings decodings;

  SearchController(TailFacade tailFacade, Tails tails, Decodings decodings) {
    this.decodings = decodings;
    this.tailFacade = tailFacade;
    this.tails = tails;
  }

  @Tag(name = "Records")
  @Operation(operationId = "searchRecords", summary = "Search the records of a topic",
      description = "Scans the topic up to its current end, and streams the records that match a filter.")
  @Parameter(name = "q", in = ParameterIn.QUERY,
      description = "The filter, such as `key = \"user-7\" and value.amount > 10`. By default, every record matches.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "partition", in = ParameterIn.QUERY,
      description = "Only these partitions, separated by commas.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "offset", in = ParameterIn.QUERY,
      description = "The start in each partition: a number, `earliest`, `latest` or `-N`.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "timestamp", in = ParameterIn.QUERY,
      description = "Instead of `offset`: milliseconds since 1970, or an ISO-8601 time.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "topic_id", in = ParameterIn.QUERY,
      description = "The expected ID of the topic, from the header `Topic-Id`.",
      schema = @Schema(implementation = UUID.class))
  @Parameter(name = "cursor", in = ParameterIn.QUERY,
      description = "The cursor of an event or of a read. It overrides `offset` and `timestamp`.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "format", in = ParameterIn.QUERY,
      description = "The encoding of keys and values: `auto`, `json`, `text` or `binary`.",
      schema = @Schema(implementation = String.class, defaultValue = "auto"))
  @Parameter(name = "max_hits", in = ParameterIn.QUERY,
      description = "The search ends after this many matches.",
      schema = @Schema(implementation = Integer.class, minimum = "1", maximum = "10000", defaultValue = "100"))
  @Parameter(name = "timeout", in = ParameterIn.QUERY,
      description = "The search ends after this many milliseconds.",
      schema = @Schema(implementation = Integer.class, minimum = "0", maximum = "60000", defaultValue = "30000"))
  @Parameter(name = "text", in = ParameterIn.QUERY,
      description = "Only the records that have this text in the key, the value or a header, in any case.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "order", in = ParameterIn.QUERY,
      description = "With `newest`, the newest matches of all partitions come first.",
      schema = @Schema(implementation = String.class, defaultValue = "offset", allowableValues = {"offset", "newest"}))
  @Parameter(name = "end_timestamp", in = ParameterIn.QUERY,
      description = "The search of each partition ends before its first record at or after this time.",
      schema = @Schema(implementation = String.class))
  @DecodeParameter.Described
  @ReadParameters.Isolated
  @ApiResponse(responseCode = "200", description = "The events `progress`, `hit`, `done` and `failure`.",
      content = {@Content(mediaType = TailType.LINES, schema = @Schema(type = "string")),
          @Content(mediaType = TailType.SSE, schema = @Schema(type = "string"))})
  @ApiDoc(headers = ResponseHeader.TOPIC_ID)
  @GetMapping("/ottla/v1/topics/{topic}/search")
  void search(RequestContext context, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RecordFilter filter = RecordFilter.parseStrictly(Objects.requireNonNullElse(QueryParameters.text(request, "q"), ""))
        .andContains(QueryParameters.text(request, "text"));
    TailType type = Objects.requireNonNullElse(Accept.namedTail(request), TailType.NDJSON);
    EmbeddedFormat format = Objects.requireNonNullElse(QueryParameters.format(request), EmbeddedFormat.AUTO);
    DecodeMode shown = DecodeParameter.mode(request, format);
    // The format affects only how hits are shown, not which records match.
    DecodeMode tested = shown == DecodeMode.NEVER ? DecodeMode.of(DecodeParameter.of(request)) : shown;
    SearchQuery query = new SearchQuery(filter, QueryParameters.number(request, "max_hits", 100, 1, 10_000),
        QueryParameters.isolation(request), SearchStart.endTime(request));
    int timeoutMs = QueryParameters.number(request, "timeout", 30_000, 0, 60_000);

    StreamedResponse body = new StreamedResponse(context, type, request);
    AuthorizedTail access = tailFacade.forClient(context, body, List.of(topic), null);
    Runnable release = access::close;
    try {
      TailSession session = tails.session(List.of(topic), TopicSearch.options(query.isolation()), access);
      release = session::release;
      TopicImage image = session.topics().getFirst();
      SearchScan scan = SearchStart.scan(request, image, query);
      Caller caller = context.caller();
      searches.acquire(caller);
      release = () -> {
        searches.release(caller);
        session.release();
      };
      // The scanned bytes count as part of the response, so that the quota also limits a search without hits.
      TopicSearch search =
          new TopicSearch(session, scan, decodings.forReader(caller, tested), timeoutMs, body::addExtraBytes);
      search.locateStart();
      if (scan.cursor().text().length() > MAX_CURSOR_LENGTH) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception(
            "This topic has too many partitions for one search. Select some of them with the query parameter "
                + "'partition'.");
      }
      response.setHeader("Topic-Id", image.id().toString());
      if (!body.prepare(request, response)) {
        return;
      }
      search.start(new SearchWriter(body, topic, RecordFormat.of(request, format, decodings),
          shown != DecodeMode.NEVER, scan,
          ErrorResponseWriter.detached(request)),
          () -> searches.release(caller));
      release = () -> {};
      body.detach(request, response, session.memory());
    } finally {
      release.run();
    }
  }
}
