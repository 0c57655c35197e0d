package io.ottla.broker.http.console;

import io.ottla.broker.admission.SharedLimit;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.records.filter.RecordFilter;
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
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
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

  SearchController(TailFacade tailFacade, Tails tails) {
    this.tailFacade = tailFacade;
    this.tails = tails;
  }

  @GetMapping("/ottla/v1/topics/{topic}/search")
  void search(RequestContext context, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RecordFilter filter = RecordFilter.parse(Objects.requireNonNullElse(QueryParameters.text(request, "q"), ""));
    TailType type = Objects.requireNonNullElse(Accept.namedTail(request), TailType.NDJSON);
    EmbeddedFormat format = Objects.requireNonNullElse(QueryParameters.format(request), EmbeddedFormat.AUTO);
    int maxHits = QueryParameters.number(request, "max_hits", 100, 1, 10_000);
    int timeoutMs = QueryParameters.number(request, "timeout", 30_000, 0, 60_000);

    StreamedResponse body = new StreamedResponse(context, type, request);
    AuthorizedTail access = tailFacade.forClient(context, body, List.of(topic), null);
    Runnable release = access::close;
    try {
      TailSession session = tails.session(List.of(topic), TopicSearch.OPTIONS, access);
      release = session::release;
      TopicImage image = session.topics().getFirst();
      SearchScan scan = new SearchScan(SearchStart.of(request, image), filter, maxHits);
      Caller caller = context.caller();
      searches.acquire(caller);
      release = () -> {
        searches.release(caller);
        session.release();
      };
      // The scanned bytes count as part of the response, so that the quota also limits a search without hits.
      TopicSearch search = new TopicSearch(session, scan, timeoutMs, body::addExtraBytes);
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
      search.start(new SearchWriter(body, topic, format, scan, ErrorResponseWriter.detached(request)),
          () -> searches.release(caller));
      release = () -> {};
      body.detach(request, response);
    } finally {
      release.run();
    }
  }
}
