package io.ottla.broker.runtime;

import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsResponse;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the report of {@link RecoveredLogs} to the active controller, with one request in flight. Heartbeat responses
 * trigger the report and its retries. Thread-safe.
 */
public final class LogReporter {
  private static final Logger LOG = LoggerFactory.getLogger(LogReporter.class);
  private static final int HEARTBEATS_PER_BUCKET_CHECK = 5;

  private final RecoveredLogs logs;
  private final MetadataApplier metadata;
  private final Function<ReportLogsRequest, ReportLogsResponse> controller;
  private final Executor background;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private final @Nullable BucketCheck bucket;
  private final AtomicInteger heartbeatsUntilCheck = new AtomicInteger();
  private volatile @Nullable Map<UUID, Long> uploadedTopics;

  /**
   * @param bucket null if the broker has no bucket
   * @param background runs the request, which can be large and must not delay the next heartbeat
   */
  public LogReporter(MetadataApplier metadata, Function<ReportLogsRequest, ReportLogsResponse> controller,
      @Nullable BucketCheck bucket, Executor background) {
    this.bucket = bucket;
    this.logs = metadata.recovered();
    this.metadata = metadata;
    this.controller = controller;
    this.background = background;
  }

  /** @param requested whether the controller has requested a report */
  public void onHeartbeat(boolean requested) {
    MetadataImage image = metadata.image();
    // The controller's request can arrive before the recovered metadata, which the check of the bucket needs.
    boolean reportDue = (requested && (bucket == null || QuorumRecovery.inProgress(image))) || logs.mustReport(image);
    boolean checkDue = heartbeatsUntilCheck.updateAndGet(left -> Math.max(0, left - 1)) == 0 && bucket != null
        && QuorumRecovery.awaitsBucketCheck(image);
    if ((reportDue || checkDue) && inFlight.compareAndSet(false, true)) {
      background.execute(() -> send(reportDue, checkDue));
    }
  }

  /** The check precedes the report, so that a working bucket shows lost tiering before the elections. */
  private void send(boolean reportDue, boolean checkDue) {
    try {
      if (checkDue && bucket != null && uploadedTopics == null) {
        uploadedTopics = bucket.uploadedTopics(logs.clusterId(), metadata.image());
        heartbeatsUntilCheck.set(uploadedTopics == null ? HEARTBEATS_PER_BUCKET_CHECK : 0);
      }
      if (!reportDue && uploadedTopics == null) {
        return;
      }
      ReportLogsRequest report = logs.report().withUploadedTopics(uploadedTopics);
      long index = controller.apply(report).metadataIndex();
      logs.reported(index);
      LOG.info("event=logs_reported count={} metadataIndex={}", report.logs().size(), index);
    } catch (OttlaException e) {
      LOG.info("event=log_report_waits code={} reason=\"{}\"", e.code(), e.getMessage());
    } finally {
      inFlight.set(false);
    }
  }
}
