package io.ottla.broker.http.api.v2;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.DirectHandler;
import io.ottla.broker.http.api.ErrorAdvice;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.metrics.RequestTimers;
import io.ottla.broker.security.ClientGateways;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for produce and read requests. It calls their controllers directly, because Spring MVC's dispatch takes
 * longer than the handlers do. Requests with unusual paths go through Spring MVC to the same controllers.
 */
public final class DirectRecords implements DirectHandler {
  /** Matches the produce and read paths, but only if the topic and partition need no percent-decoding. */
  private static final Pattern PATH = Pattern.compile("/topics/([\\w.-]+)(?:/partitions/([\\w.-]+))?(/records)?");

  private final ClientGateways gateways;
  private final ProduceController produces;
  private final RecordsController reads;
  private final TopicRecordsController topicReads;
  private final StartedInterceptor started;
  private final ErrorAdvice errors;
  private final RequestTimers timers;

  DirectRecords(ClientGateways gateways, ProduceController produces, RecordsController reads,
      TopicRecordsController topicReads, StartedInterceptor started, ErrorAdvice errors, MeterRegistry meters) {
    this.gateways = gateways;
    this.produces = produces;
    this.reads = reads;
    this.topicReads = topicReads;
    this.started = started;
    this.errors = errors;
    timers = new RequestTimers(meters);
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
    } catch (Exception e) { // convert the exception to an error response, as Spring MVC does
      errors.handle(e, request, response);
    } catch (Error e) {
      errors.handle(new ServletException("a handler failed", e), request, response);
    } finally {
      sample.stop(response.getStatus());
    }
    return true;
  }

  private void handle(String topic, @Nullable String partition, boolean read, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    started.admit(request, topic, partition);
    QueryParameters.requireDecodable(request);
    if (!read) {
      Accept.requireJson(request);
    }
    RecordGateway records = gateways.records(AuthenticationFilter.context(request));
    if (partition == null && read) {
      topicReads.read(records, topic, request, response);
    } else if (partition == null) {
      produces.produce(records, topic, request, response);
    } else if (read) {
      reads.read(records, topic, partition, request, response);
    } else {
      produces.produceToPartition(records, topic, partition, request, response);
    }
  }
}
