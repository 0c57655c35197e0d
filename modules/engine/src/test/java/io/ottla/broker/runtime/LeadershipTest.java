package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A component of the broker keeps its state in a partition, through the leaderships of one replica. */
class LeadershipTest {
  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final UUID topic = log.create("t", 1, 1);
  private MetadataImage image = MetadataImage.EMPTY;

  @BeforeEach
  void nothingYet() {
    image = MetadataImage.EMPTY;
  }

  private Leadership lead(TestHost host) {
    host.manager.metadata().onDelta(MetadataDelta.between(image, log.image()));
    image = log.image();
    return Objects.requireNonNull(host.manager.leadership(new TopicIdPartition(topic, 0)));
  }

  private static ByteBuffer batch(String... values) {
    BatchBuilder batch = new BatchBuilder(100);
    for (String value : values) {
      batch.add(System.currentTimeMillis(), null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    return batch.build();
  }

  private static List<String> replayed(Leadership leadership) {
    List<String> values = new ArrayList<>();
    leadership.replay(one -> values.add(new String(Objects.requireNonNull(one.value()), StandardCharsets.UTF_8)));
    return values;
  }

  @Test
  void eachLeadershipReadsWhatThoseBeforeItWrote() throws Exception {
    try (TestHost host = new TestHost(root, 1)) {
      Leadership first = lead(host);
      assertThat(replayed(first)).isEmpty();
      assertThat(first.append(batch("a", "b"))).isEqualTo(2);
      assertThat(first.append(batch("c"))).isEqualTo(3);
      assertThat(first.committed(3).get()).isTrue();
      assertThat(first.highWatermark()).isEqualTo(3);
      assertThat(replayed(first)).as("only what was there when it began").isEmpty();

      Leadership again = Objects.requireNonNull(host.manager.leadership(new TopicIdPartition(topic, 0)));
      assertThat(replayed(again)).as("the same leadership, asked for later").containsExactly("a", "b", "c");

      log.change(topic, 0, List.of(1), 1);
      Leadership second = lead(host);
      assertThat(second.epoch()).isEqualTo(first.epoch() + 1);
      assertThat(second.start()).isEqualTo(3);
      assertThat(replayed(second)).containsExactly("a", "b", "c");
      assertThatThrownBy(() -> first.append(batch("late"))).isInstanceOfSatisfying(OttlaException.class,
          e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
      assertThat(first.committed(3).get()).as("it cannot tell any more").isFalse();
      assertThat(second.append(batch("d"))).isEqualTo(4);
    }
  }

  @Test
  void aWaitEndsWithTheLeadership() throws Exception {
    try (TestHost host = new TestHost(root, 1)) {
      Leadership first = lead(host);
      var beyond = first.committed(1);
      assertThat(beyond).isNotDone();
      log.change(topic, 0, List.of(1), 1);
      lead(host);
      assertThat(beyond.get()).isFalse();
    }
  }
}
