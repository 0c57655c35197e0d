package io.ottla.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentImagesTest {
  private final RecentImages recent = new RecentImages();

  private static MetadataImage image(long index) {
    return MetadataDelta.apply(MetadataImage.EMPTY, index, 1, List.of());
  }

  private List<Integer> kept() {
    return IntStream.range(0, 3_000).filter(index -> recent.at(index).isPresent()).boxed().toList();
  }

  @Test
  void imagesAreLimitedByNumberAndByTheSizeOfTheirEntries() {
    recent.reset(MetadataImage.EMPTY);
    IntStream.rangeClosed(1, 2_000).forEach(index -> recent.add(image(index), 100));
    assertThat(kept()).hasSize(1_024).endsWith(2_000);

    IntStream.rangeClosed(2_001, 2_003)
        .forEach(index -> recent.add(image(index), (int) RecentImages.MAX_ENTRY_BYTES / 2));
    assertThat(kept()).containsExactly(2_002, 2_003);
  }

  @Test
  void aSnapshotReplacesAllImages() {
    recent.reset(image(5));
    recent.add(image(6), 100);
    recent.reset(image(90));
    recent.add(image(91), 100);
    assertThat(kept()).containsExactly(90, 91);
  }
}
