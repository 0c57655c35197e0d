package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FullDiskDetectorTest {
  private static final long MARGIN = 64L << 20;

  private final MemoryDisk disk = new MemoryDisk();
  private final FreeSpaceMargin margin = new FreeSpaceMargin(disk);
  private final FullDiskDetector detector = new FullDiskDetector(disk, margin);

  private boolean isFullWith(long freeBytes, int checks) throws IOException {
    for (int check = 0; check < checks; check++) {
      disk.setTotalBytes(100 * MARGIN);
      disk.setRoom(freeBytes);
      detector.check(false);
    }
    return detector.isFull();
  }

  @Test
  void aDirectoryIsFullFromTheMarginUntilTwiceTheMarginIsFree() throws IOException {
    assertThat(isFullWith(3 * MARGIN, 1)).isFalse();
    assertThat(isFullWith(MARGIN, 1)).isFalse();
    assertThat(isFullWith(MARGIN - 1, 1)).isTrue();
    assertThat(isFullWith(2 * MARGIN - 1, 20)).isTrue();
    assertThat(isFullWith(2 * MARGIN, FullDiskDetector.CHECKS_TO_RECOVER - 1)).isTrue();
    assertThat(isFullWith(2 * MARGIN, 1)).isFalse();
  }

  @Test
  void aRestartDoesNotEndTheState() throws IOException {
    assertThat(isFullWith(2 * MARGIN - 1, 1)).isTrue();
  }

  @Test
  void aFailedAppendCountsDespiteFreeBytesUnlessItLackedDescriptors() throws IOException {
    margin.onAppendRejected(new StorageFullException("no descriptor", new IOException(), false));
    assertThat(isFullWith(10 * MARGIN, 1)).isFalse();

    margin.onAppendRejected(new StorageFullException("no inode"));
    assertThat(isFullWith(10 * MARGIN, 1)).isTrue();
  }

  @Test
  void theStateLastsWhileNoFileCanBeWritten() throws IOException {
    disk.setRoom(0); // without a total size, only the probe finds the lack of space
    detector.check(true);
    for (int check = 0; check < 20; check++) {
      detector.check(false);
    }

    assertThat(detector.isFull()).isTrue();
  }
}
