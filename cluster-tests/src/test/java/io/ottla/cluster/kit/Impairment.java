package io.ottla.cluster.kit;

import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The ways in which a broker is alive, but does not work. The nodes need {@code faults.enabled}. */
public enum Impairment {
  SLOW_FLUSHES,
  SLOW_LINK,
  PAUSES,
  UNREACHABLE,
  HUNG_DISK;

  private static final long DELAY_MS = 400;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Impairs a ready broker, and returns the action that heals it. */
  public Runnable start(ClusterHarness cluster, Node victim) {
    String address = victim.internalAddress();
    return switch (this) {
      case SLOW_FLUSHES -> storage(cluster, victim, new StorageFaults(false, 0, DELAY_MS, false, false));
      case HUNG_DISK -> storage(cluster, victim, new StorageFaults(false, 0, 0, false, false, directoryId(victim)));
      case SLOW_LINK -> inbound(cluster, new CallFaults(address, false, false, DELAY_MS / 2, DELAY_MS / 2));
      case UNREACHABLE -> inbound(cluster, new CallFaults(address, true, false, 0, 0));
      case PAUSES -> pauses(victim);
    };
  }

  private static Runnable storage(ClusterHarness cluster, Node victim, StorageFaults faults) {
    tell(cluster, victim, FaultEndpoints.STORAGE, faults);
    return () -> tell(cluster, victim, FaultEndpoints.STORAGE, StorageFaults.NONE);
  }

  private static Runnable inbound(ClusterHarness cluster, CallFaults rule) {
    Consumer<List<CallFaults>> apply = rules -> cluster.nodes()
        .forEach(node -> tell(cluster, node, FaultEndpoints.CALLS, new FaultEndpoints.Calls(rules)));
    apply.accept(List.of(rule));
    return () -> apply.accept(List.of());
  }

  private static void tell(ClusterHarness cluster, Node node, String path, Object fault) {
    Waiting.until(node + " accepts " + fault, LIMIT,
        () -> !node.isRunning() || cluster.internal().tell(node, path, fault));
  }

  private static Runnable pauses(Node victim) {
    AtomicBoolean healed = new AtomicBoolean();
    CompletableFuture<Void> loop = CompletableFuture.runAsync(() -> {
      while (!healed.get()) {
        victim.pause();
        Waiting.pause(1_500);
        victim.resume();
        Waiting.pause(500);
      }
    }, Thread.ofPlatform().daemon()::start);
    return () -> {
      healed.set(true);
      loop.join();
    };
  }

  private static UUID directoryId(Node broker) {
    try {
      String metadata = Files.readString(broker.data().resolve("partitions/directory.metadata"));
      return UUID.fromString(
          Pattern.compile("directory\\.id=(\\S+)").matcher(metadata).results().findFirst().orElseThrow().group(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
