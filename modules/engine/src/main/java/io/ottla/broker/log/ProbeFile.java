package io.ottla.broker.log;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file without data, whose writes show how fast a log directory is. Thread-safe. */
public final class ProbeFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProbeFile.class);
  private static final String NAME = "latency-probe";

  private final LogDirectory directory;
  private @Nullable JournalFile file;
  private boolean closed;

  ProbeFile(LogDirectory directory) {
    this.directory = directory;
  }

  /** Overwrites the file. A failure loses no record, so it does not take the directory offline. */
  public synchronized void write(boolean flush) {
    if (closed) {
      return;
    }
    try {
      JournalFile open = file == null ? directory.openJournal(NAME) : file;
      file = open;
      open.write(ByteBuffer.allocate(1), 0);
      if (flush) {
        open.flush();
      }
    } catch (IOException e) {
      LOG.debug("event=disk_probe_failed", e);
      closeFile();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    closeFile();
  }

  private void closeFile() {
    try (JournalFile _ = file) {
      file = null;
    } catch (IOException e) {
      LOG.debug("event=disk_probe_not_closed", e);
    }
  }
}
