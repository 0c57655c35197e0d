package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import java.util.List;

/** Queues and push subscriptions, which share most of their REST API. */
enum QueueKind {
  SUBSCRIPTION("subscription",
      List.of("url", "dead_letter_topic", "retry_ms", "timeout_ms", "max_in_flight", "decode")),
  QUEUE("queue",
      List.of("lease_ms", "max_deliveries", "retry_delay_ms", "retry_ms", "dead_letter_topic", "max_in_flight"));

  private final String label;
  @SuppressWarnings("ImmutableEnumChecker") // created with List.of
  private final List<String> settings;

  QueueKind(String label, List<String> settings) {
    this.label = label;
    this.settings = settings;
  }

  /** Returns the name of the REST collection, which is also the field of {@code cluster.json}. */
  String plural() {
    return label + "s";
  }

  /** Returns the fields of a description that a restore sets again. */
  List<String> settings() {
    return settings;
  }

  String path(String name) {
    return "/" + plural() + "/" + ClusterClient.segment(name);
  }

  /** Returns how messages refer to a queue or a subscription. */
  String title(String name) {
    return label + " " + name;
  }
}
