package io.ottla.cluster.faults.soak;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.History;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Converts the monotonic times of a history to minutes of the run, and to the wall clock of the nodes' logs. */
final class Timeline {
  private final long startNanos = System.nanoTime();
  private final Instant start = Instant.now();

  double now() {
    return minute(System.nanoTime());
  }

  double minute(long nanos) {
    return (nanos - startNanos) / 60e9;
  }

  /** Returns the injected faults, after the start of the cluster, which lasts until the first of them. */
  List<LogWarnings.Injected> faults(History history) {
    List<LogWarnings.Injected> faults = new ArrayList<>();
    history.forEach(event -> {
      if (event instanceof Event.Fault fault) {
        faults.add(new LogWarnings.Injected(fault.kind(), start.plusNanos(fault.start() - startNanos),
            start.plusNanos(fault.end() - startNanos)));
      }
    });
    faults.addFirst(new LogWarnings.Injected(WarningCauses.START, start,
        faults.stream().map(LogWarnings.Injected::start).min(Comparator.naturalOrder()).orElseGet(Instant::now)));
    return faults;
  }
}
