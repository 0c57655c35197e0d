package io.ottla.broker.http.api.records;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.DirectHandler;
import io.ottla.broker.http.api.ErrorAdvice;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.http.api.options.OptionCheck;
import io.ottla.broker.http.api.records.produce.BodyProduceController;
import io.ottla.broker.http.api.records.produce.ProduceController;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.TopicRecordsController;
import io.ottla.broker.metrics.RequestTimers;
import io.ottla.broker.metrics.RequestTimers.Call;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.RecordGateway;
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

  private final RecordFacade recordFacade;
  private final ProduceController produces;
  private final BodyProduceController bodies;
  private final RecordsController reads;
  private final TopicRecordsController topicReads;
  private final StartedInterceptor started;
  private final OptionCheck options;
  private final ErrorAdvice errors;
  private final RequestTimers timers;

  DirectRecords(RecordFacade recordFacade, ProduceController produces, BodyProduceController bodies,
      RecordsController reads,
      TopicRecordsController topicReads, StartedInterceptor started, OptionCheck options, ErrorAdvice errors,
      MeterRegistry meters) {
    this.recordFacade = recordFacade;
    this.produces = produces;
    this.bodies = bodies;
    this.reads = reads;
    this.topicReads = topicReads;
    this.started = started;
    this.options = options;
    this.errors = errors;
    timers = new RequestTimers(meters);
  }

  @Override
  public boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    Matcher path = PATH.matcher(request.getRequestURI());
    if (!path.matches()) {
      return false;
    }
    boolean records = path.group(3) != null;
    boolean read = records && request.getMethod().equals("GET");
    if (!read && !request.getMethod().equals("POST")) {
      return false;
    }
    String topic = path.group(1);
    String partition = path.group(2);
    boolean anyBody = records && !read;
    Call call = partition == null
        ? read ? Call.READ_TOPIC : anyBody ? Call.PRODUCE_BODY : Call.PRODUCE
        : read ? Call.READ : anyBody ? Call.PRODUCE_BODY_TO_PARTITION : Call.PRODUCE_TO_PARTITION;
    RequestTimers.Sample sample = timers.start(call);
    try {
      options.check(call.path(), request, response);
      handle(topic, partition, read, anyBody, request, response);
    } catch (Exception e) { // convert the exception to an error response, as Spring MVC does
      errors.handle(e, request, response);
    } catch (Error e) {
      errors.handle(new ServletException("a handler failed", e), request, response);
    } finally {
      sample.stop(response.getStatus());
    }
    return true;
  }

  private void handle(String topic, @Nullable String partition, boolean read, boolean anyBody,
      HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    started.admit(request, topic, partition);
    if (!read && !anyBody) {
      Accept.requireJson(request);
    }
    RecordGateway records = recordFacade.forClient(AuthenticationFilter.context(request));
    if (partition == null && anyBody) {
      bodies.produce(records, topic, request, response);
    } else if (partition != null && anyBody) {
      bodies.produceToPartition(records, topic, partition, request, response);
    } else if (partition == null && read) {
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
