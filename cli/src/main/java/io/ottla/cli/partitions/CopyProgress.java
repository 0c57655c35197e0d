package io.ottla.cli.partitions;

import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.ByteSizes;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The progress in bytes of reassignments or of a decommissioning, with the estimated time that remains. */
public record CopyProgress(long total, long remaining, long perSecond) {
  /** Returns the sum, or empty if there is nothing to copy or the progress of a resource is unknown. */
  public static Optional<CopyProgress> of(List<JsonNode> resources) {
    CopyProgress sum = new CopyProgress(sum(resources, "bytes_total"), sum(resources, "bytes_remaining"),
        sum(resources, "bytes_per_second"));
    return sum.total() > 0 && resources.stream().allMatch(one -> one.path("bytes_total").isNumber())
        ? Optional.of(sum) : Optional.empty();
  }

  private static long sum(List<JsonNode> resources, String field) {
    return resources.stream().mapToLong(one -> one.path(field).asLong()).sum();
  }

  /** Returns why a reassignment or a decommissioning makes no progress. */
  public static Optional<String> stalledReason(JsonNode resource) {
    return Optional.ofNullable(resource.path("stalled_reason").stringValue(null));
  }

  String copied() {
    return ByteSizes.format(total - remaining) + " of " + ByteSizes.format(total);
  }

  String rate() {
    return ByteSizes.format(perSecond) + "/s";
  }

  /** Returns the estimate, rounded up to seconds, or to minutes if it exceeds an hour. */
  Optional<String> timeLeft() {
    if (perSecond <= 0) {
      return Optional.empty();
    }
    long seconds = Math.ceilDiv(remaining, perSecond);
    return Optional.of(Durations.format(1_000 * (seconds > 3_600 ? 60 * Math.ceilDiv(seconds, 60) : seconds)));
  }

  /** Returns a phrase such as {@code 256.0 MiB of 1.0 GiB copied at 100.0 MiB/s, about 8s left}. */
  public String text() {
    return copied() + " copied" + timeLeft().map(left -> " at " + rate() + ", about " + left + " left").orElse("");
  }
}
