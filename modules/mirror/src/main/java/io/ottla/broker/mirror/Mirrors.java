package io.ottla.broker.mirror;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.wire.admin.MirrorChecks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Starts and stops this broker's mirrors as the metadata changes. Without a mirror, it starts nothing. Thread-safe. */
public final class Mirrors implements MetadataListener, AutoCloseable {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private final BrokerView view;
  private final MirrorServices services;
  private final MeterRegistry registry;
  private final Map<String, RunningMirror> running = new HashMap<>();
  private boolean closed;

  public Mirrors(MirrorServices services, MeterRegistry registry) {
    this.view = services.view();
    this.services = services;
    this.registry = registry;
  }

  @Override
  public void onDelta(MetadataDelta delta) {
    reconcile(delta.image());
  }

  private synchronized void reconcile(MetadataImage image) {
    Map<String, Mirror> wanted = closed ? Map.of() : image.mirrors().all();
    running.entrySet().removeIf(entry -> {
      Mirror mirror = wanted.get(entry.getKey());
      boolean isGone = mirror == null || !entry.getValue().isFor(mirror);
      if (isGone) {
        entry.getValue().close();
      }
      return isGone;
    });
    wanted.forEach((name, mirror) -> running.computeIfAbsent(name, _ -> {
      RunningMirror started = new RunningMirror(mirror, services, registry);
      started.start();
      return started;
    }));
  }

  private synchronized @Nullable RunningMirror find(String name) {
    return running.get(name);
  }

  /** Returns this broker's part of a mirror's status. */
  public BrokerStatus status(MirrorPeers.StatusRequest request) {
    RunningMirror mirror = find(request.mirror());
    return mirror == null ? new BrokerStatus(List.of(), null) : mirror.status();
  }

  /** Applies the acceptance of an empty end, which a promotion has authorized. */
  public void skip(MirrorPeers.SkipRequest request) {
    RunningMirror mirror = find(request.mirror());
    if (mirror != null) {
      mirror.skip(request);
    }
  }

  /** Runs a promotion that another broker has authorized. */
  public MirrorPeers.PromoteResponse promote(MirrorPeers.PromoteRequest request) {
    RunningMirror mirror =
        catchUp() ? find(MirrorChecks.existing(view.image().mirrors(), request.mirror()).name()) : null;
    if (mirror == null) {
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("The broker that synchronizes the mirror lacks the current metadata. Retry the request.");
    }
    SwitchReport report = mirror.promote(request);
    return new MirrorPeers.PromoteResponse(request.accept() == null ? report.requireNoObstacle() : report);
  }

  private boolean catchUp() {
    try {
      return view.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    reconcile(MetadataImage.EMPTY);
  }
}
