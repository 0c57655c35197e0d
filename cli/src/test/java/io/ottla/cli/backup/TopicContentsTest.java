package io.ottla.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopicContentsTest {
  private static String line(int partition, long offset, long timestamp) {
    return "{\"topic\":\"t\",\"partition\":" + partition + ",\"offset\":" + offset + ",\"timestamp\":" + timestamp
        + ",\"key\":null,\"value\":1}\n";
  }

  private static TopicContents scan(String lines) throws IOException {
    return TopicContents.scan(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), 2,
        Map.of(0, Set.of(0L, 4L, 5L, 8L, 10L, 1000L)));
  }

  @Test
  void anOffsetBecomesTheNumberOfRecordsBeforeItDespiteGaps() throws IOException {
    TopicContents contents = scan(line(0, 4, 70) + line(1, 0, 60) + line(0, 7, 5) + line(0, 9, 90));
    assertThat(LongStream.of(0, 4, 5, 8, 10, 1000).map(offset -> contents.translate(0, offset))).containsExactly(0L, 0L,
        1L, 2L, 3L, 3L);
    assertThat(contents.records(0)).isEqualTo(3);
    assertThat(contents.oldestFirstTimestamp()).hasValue(60);
  }

  @Test
  void aLineThatCannotBeRestoredFailsTheScan() {
    assertThatThrownBy(() -> scan(line(0, 0, 1) + line(0, 1, 1).substring(0, 40))).hasMessageStartingWith("line 2");
    assertThatThrownBy(() -> scan(line(2, 0, 1))).hasMessageContaining("partition 2");
  }

  @Test
  void aMissingFieldFailsTheScanByName() {
    for (String field : Set.of("partition", "offset", "key", "value")) {
      assertThatThrownBy(() -> scan(line(0, 0, 1).replaceFirst(",\"" + field + "\":\\w+", "")))
          .hasMessageEndingWith("it has no " + field);
    }
  }
}
