package io.ottla.broker.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UploadWorkersTest {
  @Test
  void theWorkersFollowTheHeapAndTheCpus() {
    assertThat(RemoteUploads.workerCount(320L << 20, 64)).isEqualTo(4);
    assertThat(RemoteUploads.workerCount(6L << 30, 2)).isEqualTo(4);
    assertThat(RemoteUploads.workerCount(6L << 30, 64)).isEqualTo(24);
    assertThat(RemoteUploads.workerCount(31L << 30, 64)).isEqualTo(32);
  }
}
