package io.ottla.broker.http.api.docs;

import io.swagger.v3.oas.models.parameters.Parameter;
import java.util.Set;
import java.util.regex.Pattern;

/** Keeps the examples away from a cluster's real data, because Swagger UI sends an example with one click. */
final class HarmlessExamples {
  private static final Pattern TOPIC = Pattern.compile("\\borders\\b");
  /** The other topics, groups, queues, subscriptions, transactional ids and users in the examples. */
  private static final Pattern OTHER_NAMES =
      Pattern.compile("\\b(payments|readers|retired|dashboards|totals|jobs|billing-hook|billing-1|alice)\\b");

  /** These operations have no {@code validate_only}, and affect all topics or would set a published password. */
  private static final Set<String> NEED_CLUSTER_ID = Set.of("setClusterConfig", "resetClusterConfig", "electLeaders",
      "executeBalance", "adoptStorage", "createUser", "setPassword");
  private static final Set<String> NEED_BROKER_ID =
      Set.of("decommissionBroker", "cancelDecommission", "unregisterBroker");

  private HarmlessExamples() {
  }

  /** Replaces the names that a real application might use with names that start with {@code swagger-}. */
  static String rename(String example) {
    return OTHER_NAMES.matcher(TOPIC.matcher(example).replaceAll("swagger-example")).replaceAll("swagger-$1");
  }

  /** Renames the example of a parameter, or replaces it with a placeholder that the broker rejects. */
  static void apply(String operationId, Parameter parameter) {
    if (parameter.getName().equals("cluster") && NEED_CLUSTER_ID.contains(operationId)) {
      setPlaceholder(parameter, "YOUR-CLUSTER-ID");
    } else if (parameter.getName().equals("broker") && NEED_BROKER_ID.contains(operationId)) {
      setPlaceholder(parameter, "999999");
    } else if (parameter.getExample() instanceof String example) {
      parameter.setExample(rename(example));
    }
  }

  private static void setPlaceholder(Parameter parameter, String placeholder) {
    parameter.example(placeholder).description(parameter.getDescription()
        + " The example is a placeholder, because this operation affects the whole cluster.");
  }
}
