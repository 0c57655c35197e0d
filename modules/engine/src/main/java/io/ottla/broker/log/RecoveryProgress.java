package io.ottla.broker.log;

import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a log directory's recovery every few seconds, and at its end. Thread-safe. */
final class RecoveryProgress {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryProgress.class);
  private static final long PERIOD_MS = 5_000;

  private final UUID directoryId;
  private final int total;
  private final LogBudget budget;
  private int done;
  private long scannedBytes;
  private long truncatedBytes;
  private long loggedMs;

  RecoveryProgress(UUID directoryId, int total, LogBudget budget) {
    this.directoryId = directoryId;
    this.total = total;
    this.budget = budget;
    this.loggedMs = budget.nowMs().orElse(0);
  }

  synchronized void add(RecoveryReport report) {
    done++;
    scannedBytes += report.bytesScanned();
    truncatedBytes += report.bytesTruncated();
    long nowMs = budget.nowMs().orElse(0);
    if (done == total || nowMs - loggedMs >= PERIOD_MS) {
      loggedMs = nowMs;
      LOG.info("event=log_recovery directoryId={} done={} total={} scannedBytes={} truncatedBytes={}", directoryId,
          done, total, scannedBytes, truncatedBytes);
    }
  }
}
