package io.ottla.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.PartitionRecord;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.TopicRecord;
import io.ottla.common.metadata.PartitionState;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DemotionsTest {
  private static final UUID TOPIC = new UUID(7, 1);
  private static final List<Integer> BROKERS = List.of(1, 2, 3);

  private final Demotions demotions = new Demotions();
  private MetadataImage image = MetadataImage.EMPTY;

  @BeforeEach
  void createAPartitionThatBrokerOneLeads() {
    for (int id : BROKERS) {
      long epoch = commit(new RegisterBroker(id, new UUID(1, id), List.of(new UUID(2, id)),
          List.of(new Endpoint("CLIENT", "h", id)), null, MetadataLevel.FEATURES));
      commit(BrokerChange.unfence(id, epoch));
    }
    commit(new TopicRecord(TOPIC, "t"), new PartitionRecord(TOPIC, 0,
        PartitionState.created(BROKERS, BROKERS, BROKERS.stream().map(id -> new UUID(2, id)).toList())));
  }

  private long commit(MetadataRecord... records) {
    MetadataDelta delta = MetadataDelta.of(image, image.index() + 1, 1, List.of(records));
    image = delta.image();
    demotions.committed(delta);
    return image.index();
  }

  private long change(@Nullable List<Integer> isr, @Nullable Integer leader) {
    return commit(new PartitionChange(TOPIC, 0, null, isr, null, null, null, null, leader, null, null));
  }

  @Test
  void onlyTheFormerLeaderIsDemoted() {
    change(List.of(1, 2), null);
    assertThat(BROKERS).map(demotions::lastIndex).containsExactly(0L, 0L, 0L);

    long first = change(null, 2);
    long second = change(null, 1);
    assertThat(BROKERS).map(demotions::lastIndex).containsExactly(first, second, 0L);
  }

  @Test
  void aSnapshotMayHaveDemotedEveryBroker() {
    change(null, 2);
    demotions.reset(90);
    assertThat(BROKERS).map(demotions::lastIndex).containsExactly(90L, 90L, 90L);
  }
}
