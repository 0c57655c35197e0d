package io.ottla.broker.metrics;

import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Times produce and read requests, with the metric name and tags that Spring Boot uses for all other requests. */
public final class RequestTimers {
  /** A timed endpoint, identified by its method and path. */
  public enum Call {
    PRODUCE("POST", "/topics/{topic}"),
    PRODUCE_TO_PARTITION("POST", "/topics/{topic}/partitions/{partition}"),
    PRODUCE_BODY("POST", "/topics/{topic}/records"),
    PRODUCE_BODY_TO_PARTITION("POST", "/topics/{topic}/partitions/{partition}/records"),
    READ("GET", "/topics/{topic}/partitions/{partition}/records"),
    READ_TOPIC("GET", "/topics/{topic}/records");

    private final String method;
    private final String path;

    Call(String method, String path) {
      this.method = method;
      this.path = path;
    }

    public String path() {
      return path;
    }
  }

  private record Series(String method, String path, int status) {}

  private static final String UNKNOWN = "UNKNOWN";
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

  private final MeterRegistry registry;
  private final ConcurrentHashMap<Series, Timer> timers = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Call, LongTaskTimer> active = new ConcurrentHashMap<>();

  /** Each time series is registered lazily, on its first request. */
  public RequestTimers(MeterRegistry registry) {
    this.registry = registry;
  }

  public Sample start(Call call) {
    return new Sample(call);
  }

  /** Records a request that was rejected before its route was known. */
  public void rejected(String method, int status, long nanos) {
    timers.computeIfAbsent(new Series(METHODS.contains(method) ? method : UNKNOWN, UNKNOWN, status), this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Series series) {
    return Timer.builder("http.server.requests").tags(tags(series.method, series.status, series.path))
        .tag("error", "none").register(registry);
  }

  /** Creates the timer for in-flight requests, whose status and path are not known yet. */
  private LongTaskTimer active(Call call) {
    return LongTaskTimer.builder("http.server.requests.active").tags(tags(call.method, 200, UNKNOWN))
        .register(registry);
  }

  private static Tags tags(String method, int status, String path) {
    String outcome = status < 400 ? "SUCCESS" : status < 500 ? "CLIENT_ERROR" : "SERVER_ERROR";
    return Tags.of("method", method, "uri", path, "status", Integer.toString(status), "outcome", outcome,
        "exception", "none");
  }

  /** The timing of one in-flight request. */
  public final class Sample {
    private final Call call;
    private final LongTaskTimer.Sample task;
    private final long startNanos = System.nanoTime();

    private Sample(Call call) {
      this.call = call;
      this.task = active.computeIfAbsent(call, RequestTimers.this::active).start();
    }

    public void stop(int status) {
      task.stop();
      timers.computeIfAbsent(new Series(call.method, call.path, status), RequestTimers.this::timer).record(
          System.nanoTime() - startNanos,
          TimeUnit.NANOSECONDS);
    }
  }
}
