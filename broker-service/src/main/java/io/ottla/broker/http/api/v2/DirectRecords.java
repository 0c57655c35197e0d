package io.ottla.broker.http.api.v2;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.DirectHandler;
import io.ottla.broker.http.api.ErrorAdvice;
import io.ottla.broker.http.api.QueryInterceptor;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.metrics.RequestTimers;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The short way to the handlers that write and read records: every request pays for what Spring MVC does before a
 * handler, and these need none of it. Whatever is unusual about a path is left to Spring MVC, which calls the same
 * handlers.
 */
public final class DirectRecords implements DirectHandler {
  /** Only names that mean themselves in a path. */
  private static final Pattern PATH = Pattern.compile("/topics/([\\w.-]+)(?:/partitions/([\\w.-]+))?(/records)?");

  private final ProduceController produces;
  private final RecordsController reads;
  private final TopicRecordsController topicReads;
  private final StartedInterceptor started;
  private final ErrorAdvice errors;
  private final RequestTimers timers;

  /** Calls these handlers once {@code started} lets a request in. */
  public DirectRecords(ProduceController produces, RecordsController reads,
      TopicRecordsController topicReads, StartedInterceptor started, ErrorAdvice errors, RequestTimers timers) {
    this.produces = produces;
    this.reads = reads;
    this.topicReads = topicReads;
    this.started = started;
    this.errors = errors;
    this.timers = timers;
  }

  @Override
  public boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    Matcher path = PATH.matcher(request.getRequestURI());
    if (!path.matches()) {
      return false;
    }
    boolean read = path.group(3) != null;
    if (!request.getMethod().equals(read ? "GET" : "POST")) {
      return false;
    }
    String topic = path.group(1);
    String partition = path.group(2);
    RequestTimers.Sample sample = timers.start(partition == null
        ? read ? RequestTimers.Call.READ_TOPIC : RequestTimers.Call.PRODUCE
        : read ? RequestTimers.Call.READ : RequestTimers.Call.PRODUCE_TO_PARTITION);
    try {
      handle(topic, partition, read, request, response);
    } catch (Exception e) { // as Spring MVC does for its handlers
      errors.answer(e, request, response);
    } catch (Error e) {
      errors.answer(new ServletException("a handler failed", e), request, response);
    } finally {
      sample.stop(response.getStatus());
    }
    return true;
  }

  private void handle(String topic, @Nullable String partition, boolean read, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    started.admit(request, topic, partition);
    QueryInterceptor.check(request.getQueryString());
    if (!read) {
      Accept.requireJson(request);
    }
    if (partition == null && read) {
      topicReads.read(topic, request, response);
    } else if (partition == null) {
      produces.produce(topic, request, response);
    } else if (read) {
      reads.read(topic, partition, request, response);
    } else {
      produces.produceToPartition(topic, partition, request, response);
    }
  }
}
