package io.ottla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.AppendLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ImageWriterTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final LogDir dir = new LogDir("dir", disk.directoryId(),
      new LogStore(disk, new LogConfig(1 << 20, 4096, AppendLimits.DEFAULT)), new DirectoryState(disk), List.of());
  private final MetadataLog metadata = MetadataLog.withBrokers(1);
  private final List<Long> written = new ArrayList<>();
  private long nowMs;
  private long writeMs;
  private boolean lease = true;
  private boolean broken;
  private final ImageWriter writer =
      new ImageWriter(dir, this::write, () -> Optional.of(metadata.image()), () -> lease, () -> nowMs);

  private void write(MetadataImage image) throws IOException {
    if (broken) {
      throw new IOException("No space left on device");
    }
    nowMs += writeMs;
    written.add(image.index());
  }

  private void change() {
    metadata.create("t" + metadata.end(), 1, 1);
  }

  private void pollAfter(long ms) {
    nowMs += ms;
    writer.poll();
  }

  @Test
  void onlyAChangedImageIsWrittenAndAtMostOncePerInterval() {
    pollAfter(0);
    pollAfter(ImageWriter.MIN_INTERVAL_MS);
    assertThat(written).containsExactly(2L);

    change();
    pollAfter(0);
    change();
    pollAfter(ImageWriter.MIN_INTERVAL_MS - 1);
    assertThat(written).containsExactly(2L, 3L);
    pollAfter(1);
    assertThat(written).containsExactly(2L, 3L, 4L);
  }

  @Test
  void aSlowWriteLengthensTheIntervalButTheEndOfTheLeaseDoesNotWait() {
    writeMs = 1_000;
    pollAfter(0);
    change();
    pollAfter(40_000);
    assertThat(written).containsExactly(2L);

    lease = false;
    pollAfter(0);
    change();
    pollAfter(0);
    assertThat(written).containsExactly(2L, 3L);
  }

  @Test
  void anImageWithANewBrokerDoesNotWaitForTheInterval() {
    pollAfter(0);
    metadata.register(2);
    pollAfter(0);
    change();
    pollAfter(0);
    assertThat(written).containsExactly(2L, 4L);
  }

  @Test
  void closingWritesTheLatestImage() {
    pollAfter(0);
    change();
    writer.start();
    writer.close();
    assertThat(written).containsExactly(2L, 3L);
  }

  @Test
  void aFailedWriteLeavesTheDirectoryInServiceAndIsRetried() {
    broken = true;
    pollAfter(0);
    pollAfter(1_000);
    assertThat(writer.outdatedMs()).isEqualTo(1_000);
    assertThat(dir.isOnline()).isTrue();

    broken = false;
    pollAfter(ImageWriter.MIN_INTERVAL_MS);
    assertThat(written).containsExactly(2L);
    assertThat(writer.outdatedMs()).isZero();
  }

  @Test
  void aFullDirectoryGetsOnlyUrgentImagesAndAFailedOneNone() {
    dir.full(true);
    pollAfter(0);
    assertThat(written).isEmpty();
    lease = false;
    pollAfter(0);
    assertThat(written).containsExactly(2L);

    dir.full(false);
    dir.goOffline();
    change();
    pollAfter(ImageWriter.MIN_INTERVAL_MS);
    assertThat(written).containsExactly(2L);
  }
}
