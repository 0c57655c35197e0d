package io.ottla.cli.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects one of the queues that have the same name. */
public final class QueueTopicOption {
  @Option(names = "--topic", paramLabel = "TOPIC",
      description = "The queue's topic, if a share group reads several. Default: that of its oldest queue.")
  private @Nullable String topic;

  public @Nullable String topic() {
    return topic;
  }
}
