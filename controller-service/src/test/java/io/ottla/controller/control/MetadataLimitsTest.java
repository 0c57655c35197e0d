package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.ReplicaLimit;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Administrators cannot add more metadata than the nodes can hold. */
class MetadataLimitsTest {
  private static final long HEAP_FOR_100_REPLICAS = 100 * 64 * 1024;

  private final TopicControl topics = new TopicControl(new SeededSource(1));
  private MetadataImage image = MetadataImage.EMPTY;

  private void apply(List<MetadataRecord> records) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, records);
  }

  private void register(SortedMap<String, FeatureRange> features) {
    apply(List
        .of(new MetadataRecord.RegisterBroker(1, new UUID(0, 1), List.of(new UUID(1, 1)), List.of(), null, features)));
    apply(List.of(MetadataRecord.BrokerChange.unfence(1, image.index())));
  }

  private void create(String name, int partitions) {
    apply(topics.create(image, 0, new CreateTopicRequest(name, partitions, 1, null, Map.of(), false)).records());
  }

  @Test
  void aBrokerGetsNoMoreReplicasThanItsHeapAllowsExceptForTheOffsetsTopic() {
    register(ReplicaLimit.featuresFor(HEAP_FOR_100_REPLICAS));
    create("a", 60);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> create("b", 41))
        .withMessageContainingAll("Broker 1 hosts 60", "41 more", "allows 100");
    create("b", 40);
    assertThatExceptionOfType(OttlaException.class)
        .isThrownBy(() -> topics.createPartitions(image, new CreatePartitionsRequest("b", 41, false)))
        .withMessageContaining("allows 100");
    assertThat(topics.createInternal(image, InternalTopic.OFFSETS).records()).hasSizeGreaterThan(50);
  }

  @Test
  void aStoredRegistrationWithoutAReplicaLimitIsUnlimited() {
    register(MetadataLevel.FEATURES);
    create("a", 9_000);
    assertThat(image.topic("a")).isPresent();
  }

  private void quota(String user, @Nullable Double value) {
    apply(SecurityControl.alter(image, AlterSecurityRequest
        .ofQuotas(List.of(new QuotaChange(new QuotaEntity(user, null, null), "request_rate", value))),
        new SeededSource(1)).records());
  }

  @Test
  void securityMetadataAboveTheLimitCanChangeAndShrinkButNotGrow() {
    quota("alice", 1.0);
    apply(List.of(new MetadataRecord.QuotaRecord(
        new QuotaEntity("x".repeat((int) SecuritySize.MAX_CHARACTERS), null, null), "request_rate", 1.0)));
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> quota("bob", 1.0))
        .withMessageContaining("the limit is 4000000");
    quota("alice", 2.0);
    quota("alice", null);
    assertThat(image.security().quotas()).hasSize(1);
  }
}
