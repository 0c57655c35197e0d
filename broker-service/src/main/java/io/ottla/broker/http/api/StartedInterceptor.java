package io.ottla.broker.http.api;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Delays a request until this broker's metadata is recent enough to serve it. Until the metadata includes the broker's
 * own registration, it may lack topics that exist. If the process was paused, or a path names an unknown topic or
 * partition, the broker first catches up with the controllers, because another broker may just have acknowledged the
 * creation of that topic or partition.
 */
public final class StartedInterceptor implements HandlerInterceptor {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private final BrokerView view;
  private final BiConsumer<HttpServletRequest, String> known;
  private volatile boolean started;

  /**
   * @param known throws if the client is not authorized to describe the topic
   */
  public StartedInterceptor(BrokerView view, BiConsumer<HttpServletRequest, String> known) {
    this.view = view;
    this.known = known;
  }

  @Override
  public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
      throws InterruptedException {
    if (request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> names) {
      admit(request, (String) names.get("topic"), (String) names.get("partition"));
    } else {
      admit(request, null, null);
    }
    return true;
  }

  /** Waits until the metadata is recent enough for a request on this topic and partition, or fails after a timeout. */
  public void admit(HttpServletRequest request, @Nullable String topic, @Nullable String partition)
      throws InterruptedException {
    boolean first = !started;
    if (first) {
      requireStarted();
      started = true;
    }
    if (topic != null && !view.outdated()) {
      known.accept(request, topic);
    }
    if ((first || isUncertain(topic, partition)) && !view.catchUp(CATCH_UP_TIMEOUT) && isUncertain(topic, partition)) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE,
          "This broker's metadata may be out of date, and no controller responds. Retry the request.");
    }
  }

  /** Throws a retriable error until the metadata includes this broker's registration. */
  public void requireStarted() {
    if (!started) {
      long registration = view.brokerEpoch();
      if (registration < 0 || view.image().index() < registration) {
        throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE,
            "This broker is still starting." + view.levelProblem().map(problem -> " " + problem).orElse(""));
      }
    }
  }

  private boolean isUncertain(@Nullable String topic, @Nullable String partition) {
    return view.outdated() || (topic != null && view.image().topic(topic)
        .map(known -> partition != null && isBeyond(partition, known.partitions().size())).orElse(true));
  }

  private static boolean isBeyond(String number, int partitions) {
    return number.matches("\\d{1,9}") && Integer.parseInt(number) >= partitions;
  }
}
