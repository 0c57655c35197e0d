package io.ottla.cli.queues;

import io.ottla.cli.client.QueueClient;
import io.ottla.cli.command.FilterText;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options that determine which records a queue or a subscription delivers, and in which order. */
final class DeliveryOptions {
  @Option(names = "--ordering", paramLabel = "none|key",
      description = "With key, the records of a key are delivered one at a time, in offset order (initially: none).")
  private @Nullable String ordering;
  @Option(names = "--filter", paramLabel = "FILTER", converter = FilterText.class,
      description = "Deliver only the records that match this filter, " + FilterText.SYNTAX
          + ". The other records are settled.")
  private @Nullable String filter;

  /** Adds the fields of the options that are given. */
  void addTo(ObjectNode body) {
    if (ordering != null) {
      if (!ordering.equals("none") && !ordering.equals("key"))
        throw new CommandFailure(ExitCode.USAGE, "--ordering must be none or key, not " + ordering);
      body.put(QueueClient.ORDERING, ordering);
    }
    if (filter != null)
      body.put("filter", filter);
  }
}
