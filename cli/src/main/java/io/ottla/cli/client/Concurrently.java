package io.ottla.cli.client;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Overlaps the requests of a command that sends one for each partition or group, and may have thousands of them. */
public final class Concurrently {
  private static final int MAX_REQUESTS = 8;

  private Concurrently() {
  }

  /** Returns the results in the order of the items, or throws the failure of the first item that has one. */
  public static <T, R> List<R> map(Stream<T> items, Function<T, R> request) {
    return items.gather(Gatherers.mapConcurrent(MAX_REQUESTS, request)).toList();
  }
}
