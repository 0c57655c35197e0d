package io.ottla.cli.client;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The warning about replicas that have committed records which their leaders lack. */
public final class DivergedReplicas {
  private DivergedReplicas() {
  }

  /** Returns the warning for a broker's list of partitions, or nothing if the list is empty or missing. */
  public static Stream<String> warning(int broker, JsonNode partitions) {
    return partitions.isEmpty() ? Stream.empty()
        : Stream.of("broker " + broker + " has diverged replicas, with committed records that their leaders lack: "
            + partitions.valueStream().map(JsonNode::asString).collect(Collectors.joining(", "))
            + ". Run `ottla partitions reassign` without this broker, and then with it. The broker keeps each old log "
            + "as a .stray directory.");
  }
}
