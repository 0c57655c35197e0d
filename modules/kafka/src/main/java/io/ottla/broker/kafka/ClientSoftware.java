package io.ottla.broker.kafka;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.Audit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Reports the client libraries in use, as a metric with bounded cardinality and in the audit log. Thread-safe. */
public final class ClientSoftware {
  static final int MAX_SERIES = 100;
  private static final int MAX_AUDITED = 2_000;
  private static final int MAX_LENGTH = 64;

  /** The name and version that a client reports in ApiVersions. */
  record Library(String name, String version) {
    /** Versions of ApiVersions before 3 do not identify the library. */
    static final Library UNKNOWN = new Library("unknown", "unknown");
    static final Library OTHER = new Library("other", "other");

    Library {
      name = name.substring(0, Math.min(name.length(), MAX_LENGTH));
      version = version.substring(0, Math.min(version.length(), MAX_LENGTH));
    }
  }

  private record Series(AtomicInteger connections, Gauge gauge) {}

  private record Use(Library library, String principal, String host) {}

  private final MeterRegistry meters;
  private final Map<Library, Series> series = new HashMap<>();
  private final Set<Use> audited = new HashSet<>();

  public ClientSoftware(MeterRegistry meters) {
    this.meters = meters;
    series.put(Library.UNKNOWN, register(Library.UNKNOWN));
  }

  /** Counts a connection, and returns the task that the caller must run when the connection has closed. */
  Runnable connected(Library library, Caller caller, String clientId) {
    if (!library.equals(Library.UNKNOWN) && isFirstUse(library, caller)) {
      Audit.clientSoftware(caller, clientId, library.name(), library.version());
    }
    return count(library)::decrementAndGet;
  }

  private synchronized boolean isFirstUse(Library library, Caller caller) {
    if (audited.size() >= MAX_AUDITED) {
      audited.clear();
    }
    return audited.add(new Use(library, Audit.clean(caller.principal()), caller.host()));
  }

  private synchronized AtomicInteger count(Library library) {
    if (!series.containsKey(library) && series.size() >= MAX_SERIES) {
      series.keySet().stream().filter(one -> Objects.requireNonNull(series.get(one)).connections().get() == 0).toList()
          .forEach(unused -> meters.remove(Objects.requireNonNull(series.remove(unused)).gauge()));
    }
    Library label = series.containsKey(library) || series.size() < MAX_SERIES ? library : Library.OTHER;
    AtomicInteger connections = series.computeIfAbsent(label, this::register).connections();
    connections.incrementAndGet();
    return connections;
  }

  private Series register(Library library) {
    AtomicInteger connections = new AtomicInteger();
    return new Series(connections, Gauge.builder("ottla.kafka.client.connections", connections::get)
        .description("Open Kafka connections by client library; above 100 libraries, the labels are `other`")
        .tag("software", library.name()).tag("version", library.version()).register(meters));
  }
}
