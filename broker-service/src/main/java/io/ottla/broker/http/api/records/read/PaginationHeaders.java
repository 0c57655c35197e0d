package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.springframework.http.HttpHeaders;

/**
 * Writes the headers that describe the next read request (RFC 8288). They include the topic's ID, so that a client that
 * sends it back notices when the topic was deleted and re-created.
 */
public final class PaginationHeaders {
  private static final String TOPIC_ID = "Topic-Id";
  /** The query parameters that are copied into the link to the next page. */
  private static final List<String> KEPT = List.of("timeout", "min_bytes", "max_bytes", "max_records", "isolation",
      "format", DecodeParameter.NAME, "replica");
  private static final int LONGEST_VALUE = 20;
  /** The space in the response's header buffer for two copies of a cursor and for a filter. */
  private static final int MAX_POSITION_LENGTH = 15_100;
  /** A longer position leaves space for only one warning. */
  private static final int LONG_POSITION = 12_000;
  private static final String NEXT = ">; rel=\"next\"";

  private PaginationHeaders() {
  }

  /** Sets the response headers that tell the client to continue reading at {@code nextOffset}. */
  public static void at(long nextOffset, ReadResult result, HttpServletRequest request, HttpServletResponse response) {
    at(nextOffset, result.range(), result.topicId(), request,
        response);
  }

  /** Sets the pagination headers for raw record batches. The client must skip records before {@code Start-Offset}. */
  public static void at(BatchPage page, HttpServletRequest request, HttpServletResponse response) {
    response.setHeader("Start-Offset", Long.toString(page.startOffset()));
    at(page.nextOffset(), page.range(), page.topicId(), request,
        response);
  }

  private static void at(long nextOffset, PartitionOffsets range, UUID topicId, HttpServletRequest request,
      HttpServletResponse response) {
    response.setHeader("Next-Offset", Long.toString(nextOffset));
    range(range, response);
    response.setHeader(TOPIC_ID, topicId.toString());
    response.setHeader("Link", link(request, "offset=" + nextOffset) + "&topic_id=" + topicId
        + FilterParameters.linkSuffix(request) + NEXT);
  }

  /** Sets the response headers with the offset range of a partition. */
  public static void range(PartitionOffsets range, HttpServletResponse response) {
    response.setHeader("High-Watermark", Long.toString(range.highWatermark()));
    response.setHeader("Last-Stable-Offset", Long.toString(range.end()));
    response.setHeader("Log-Start-Offset", Long.toString(range.beginning()));
  }

  /** Sets the response headers with the cursor for the next read of all partitions of a topic. */
  public static void at(TopicCursor cursor, long startMs, HttpServletRequest request, HttpServletResponse response) {
    String text = cursor.text(startMs);
    String filter = FilterParameters.linkSuffix(request);
    int length = 2 * text.length() + filter.length();
    if (length > MAX_POSITION_LENGTH) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("The cursor and the filter do not fit into the Link header. "
          + "Shorten the filter, or select fewer partitions with the query parameter 'partition'.");
    }
    response.setHeader("Next-Cursor", text);
    response.setHeader(TOPIC_ID, cursor.topicId().toString());
    response.setHeader("Link",
        link(request, TopicCursor.PARAMETER + "=" + text) + PartitionSelection.linkSuffix(request) + filter + NEXT);
    if (length > LONG_POSITION && response.containsHeader(HttpHeaders.WARNING)) {
      response.setHeader(HttpHeaders.WARNING, response.getHeader(HttpHeaders.WARNING));
    }
  }

  private static String link(HttpServletRequest request, String position) {
    StringBuilder link = new StringBuilder("<").append(BaseUrl.prefix(request)).append(request.getRequestURI())
        .append('?').append(position);
    for (String name : KEPT) {
      String value = request.getParameter(name);
      if (value != null && value.length() <= LONGEST_VALUE) {
        link.append('&').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8));
      }
    }
    return link.toString();
  }
}
