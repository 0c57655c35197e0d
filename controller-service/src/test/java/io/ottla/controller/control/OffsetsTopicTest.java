package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The internal topic that keeps consumer groups. */
class OffsetsTopicTest {
  private final TestCluster cluster = TestCluster.withBrokers(2);

  @Test
  void theFirstToAskMakesItAndAllOthersAreToldWhichItIs() {
    CreateTopicResponse made = ask();
    assertThat(made.name()).isEqualTo("__consumer_offsets");
    assertThat(made.partitions()).isEqualTo(50);
    assertThat(made.replicationFactor()).isEqualTo(2);

    int size = cluster.log.size();
    CreateTopicResponse told = ask();
    assertThat(cluster.log).hasSize(size);
    assertThat(told.topicId()).isEqualTo(made.topicId());
    assertThat(told.partitions()).isEqualTo(50);
    MetadataImage image = cluster.image();
    assertThat(image.offsetsTopic().map(TopicImage::id)).contains(made.topicId());
    assertThat(image.configs(ConfigResource.topic(made.name()))).containsEntry("cleanup.policy", "compact");
  }

  @Test
  void itsCountsAreSettingsOfTheCluster() {
    TestCluster other = new TestCluster(
        Map.of("offsets.topic.num.partitions", "4", "offsets.topic.replication.factor", "1"));
    other.join(1);
    other.join(2);
    CreateTopicResponse made = other.run(other.control.administer(new CreateOffsetsTopicRequest())).value()
        .orElseThrow();
    assertThat(made.partitions()).isEqualTo(4);
    assertThat(made.replicationFactor()).isEqualTo(1);
  }

  @Test
  void aTopicOfTheUsersThatHasItsNameStaysTheirs() {
    create("__consumer_offsets");
    create("__consumer.offsets-2"); // dots and underscores count as equal
    CreateTopicResponse made = ask();
    assertThat(made.name()).isEqualTo("__consumer_offsets-3");
    MetadataImage image = cluster.image();
    assertThat(image.isInternal(image.topic("__consumer_offsets").orElseThrow())).isFalse();
    assertThat(image.isInternal(image.topic(made.name()).orElseThrow())).isTrue();
    assertThat(cluster.run(cluster.control.administer(new DeleteTopicRequest("__consumer_offsets"))).error()).isEmpty();
  }

  @Test
  void itCanNeitherBeDeletedNorGrow() {
    String name = ask().name();
    refuses(new DeleteTopicRequest(name));
    refuses(new CreatePartitionsRequest(name, 60, false));
  }

  @Test
  void itGoesOnKeepingGroupsWhateverItsSettingsBecome() {
    String name = ask().name();
    assertThat(alter(name, new Change("cleanup.policy", "delete")).error()).contains(ErrorCode.INVALID_CONFIG);
    assertThat(alter(name, new Change("max.message.bytes", null)).error()).contains(ErrorCode.INVALID_CONFIG);
    assertThat(alter(name, new Change("segment.bytes", "1048576")).error()).isEmpty();
  }

  private Decision<?> alter(String topic, Change change) {
    return cluster.control.administer(new AlterTopicConfigsRequest(topic, List.of(change), false));
  }

  private CreateTopicResponse ask() {
    return cluster.run(cluster.control.administer(new CreateOffsetsTopicRequest())).value().orElseThrow();
  }

  private void create(String name) {
    cluster.run(cluster.control.administer(new CreateTopicRequest(name, 1, 1, null, Map.of(), false)));
  }

  private void refuses(AdminRequest<?> request) {
    assertThat(cluster.control.administer(request).error()).contains(ErrorCode.INVALID_REQUEST);
  }
}
