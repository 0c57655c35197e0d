package io.ottla.broker.http.api.docs;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;

/**
 * The query parameter that selects one of a share group's queues. Every route of an existing queue has it without
 * declaring it, because the route's services are already limited to that topic.
 */
public final class QueueTopic {
  public static final String PARAMETER = "topic";
  public static final String DESCRIPTION = "Selects the queue for this topic. Without it, the name of a share group "
      + "that reads several topics selects its oldest queue.";

  private QueueTopic() {
  }

  /** Returns whether a route has the parameter. {@code PUT} has the topic in its body instead. */
  public static boolean appliesTo(Method handler) {
    return !handler.isAnnotationPresent(PutMapping.class) && Arrays.stream(handler.getParameters())
        .anyMatch(argument -> argument.getName().equals("queue") && argument.isAnnotationPresent(PathVariable.class));
  }
}
