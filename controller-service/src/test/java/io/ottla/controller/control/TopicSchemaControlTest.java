package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicSchema;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.metadata.settings.TopicTyping.Rule;
import io.ottla.common.metadata.settings.TopicTyping.Validation;
import io.ottla.common.security.access.Audit;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopicSchemaControlTest {
  private final TestCluster cluster = TestCluster.withBrokers(1);
  private final UUID id = cluster.topic("t", List.of(List.of(broker())));

  private int broker() {
    return cluster.image().brokers().firstKey();
  }

  private Decision<AlterTopicSchemaResponse> alter(String topic, @Nullable String document) {
    return cluster.run(cluster.control.administer(new AlterTopicSchemaRequest(topic, document)));
  }

  private String set(@Nullable String document) {
    AlterTopicSchemaResponse response = alter("t", document).value().orElseThrow();
    return response.version() + (response.created() ? " created" : "");
  }

  private static MetadataImage throughSnapshot(MetadataImage image) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(image, bytes);
    return ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), image.index(), image.term());
  }

  @Test
  void theVersionRisesWithEachNewDocumentEvenAfterADeletion() {
    assertThat(List.of(set(null), set("{}"), set("{}"), set("true"), set(null), set(null), set("true")))
        .containsExactly("0", "1 created", "1", "2", "2", "2", "3 created");
    assertThat(cluster.image().configs(ConfigResource.topic("t"))).containsOnlyKeys("replica.balance.enable",
        "key.format");
    assertThat(alter("nope", "{}").error()).contains(ErrorCode.UNKNOWN_TOPIC);
  }

  @Test
  void aSchemaAndTheVersionOfADeletedSchemaSurviveASnapshot() throws IOException {
    for (String document : new String[] {"{\n\"title\":\"ä😀\"}", null}) {
      MetadataImage before = cluster.image();
      set(document);
      MetadataImage loaded = throughSnapshot(cluster.image());
      assertThat(loaded.topic(id).orElseThrow().schema()).isEqualTo(new TopicSchema(1, document));
      assertThat(loaded.digest()).isEqualTo(cluster.replayed().digest()).isNotEqualTo(before.digest());
      assertThat(MetadataDelta.between(before, loaded).isEmpty()).isFalse();
    }
  }

  @Test
  void aSchemaSurvivesPartitionChangesAndIsDeletedWithItsTopic() {
    set("{}");
    cluster.kill(broker());
    assertThat(cluster.image().topic(id).orElseThrow().hasSchema()).isTrue();
    cluster.join(broker());
    cluster.run(cluster.control.administer(new DeleteTopicRequest("t")));
    UUID again = cluster.topic("t", List.of(List.of(broker())));
    assertThat(cluster.image().topic(again).orElseThrow().schema()).isEqualTo(TopicSchema.NONE);
  }

  @Test
  void theSizeOfOneSchemaAndOfAllSchemasIsLimited() {
    String largest = "x".repeat(TopicSchema.MAX_BYTES);
    assertThat(alter("t", largest + "x").error()).contains(ErrorCode.REQUEST_TOO_LARGE);
    for (int i = 0; i < TopicSchemaControl.MAX_TOTAL_CHARACTERS / largest.length(); i++) {
      cluster.topic("t" + i, List.of(List.of(broker())));
      assertThat(alter("t" + i, largest).error()).isEmpty();
    }
    assertThat(alter("t", "{}").error()).contains(ErrorCode.INVALID_SCHEMA);
    assertThat(alter("t0", "{}").error()).isEmpty();
    assertThat(alter("t", "{}").error()).isEmpty();
  }

  private Optional<ErrorCode> configure(String setting, @Nullable String value) {
    return cluster.run(cluster.control.administer(new AlterTopicConfigsRequest("t",
        List.of(new AlterTopicConfigsRequest.Change(setting, value)), false))).error();
  }

  @Test
  void aTopicCannotHaveASchemaAndBeTyped() {
    set("{}");
    assertThat(configure("key.schema.validation", "id")).contains(ErrorCode.TOPIC_SCHEMA_CONFLICT);
    assertThat(configure("confluent.value.schema.validation", "true")).contains(ErrorCode.TOPIC_SCHEMA_CONFLICT);
    assertThat(configure("value.schema.validation", "none")).isEmpty();
    set(null);
    assertThat(configure("value.schema.validation", "full")).isEmpty();
    assertThat(alter("t", "{}").error()).contains(ErrorCode.TOPIC_SCHEMA_CONFLICT);
    assertThat(configure("value.schema.validation", null)).isEmpty();
    assertThat(alter("t", "{}").error()).isEmpty();
  }

  @Test
  void theTypingSurvivesASnapshotAndPartitionChangesAndHasNoClusterDefault() throws IOException {
    configure("confluent.key.schema.validation", "TRUE");
    configure("value.schema.validation", "full");
    configure("value.subject.name.strategy", "RECORD_NAME");
    cluster.kill(broker());
    assertThat(List.of(cluster.image(), throughSnapshot(cluster.image())))
        .extracting(image -> image.topic(id).orElseThrow().typing())
        .containsOnly(new TopicTyping(new Rule(Validation.ID, SubjectNameStrategy.TOPIC_NAME),
            new Rule(Validation.FULL, SubjectNameStrategy.RECORD_NAME), null));
    assertThat(ClusterConfigs.isDynamic("value.schema.validation")).isFalse();
  }

  @Test
  void onlyAChangeOfTheKeysEncodingOutdatesAFence() {
    assertThat(outdatesFence("value.schema.validation", "full")).isFalse();
    assertThat(outdatesFence("confluent.key.schema.validation", "true")).isTrue();
    assertThat(outdatesFence("key.schema.validation", "full")).isFalse();
    assertThat(outdatesFence("key.subject.name.strategy", "RECORD_NAME")).isTrue();
    assertThat(outdatesFence("confluent.key.schema.validation", null)).isFalse();
    assertThat(outdatesFence("key.schema.validation", null)).isTrue();
  }

  private boolean outdatesFence(String setting, @Nullable String value) {
    KeyFence fence = new KeyFence(cluster.image().index(), null);
    assertThat(configure(setting, value)).isEmpty();
    return fence.isOutdated(cluster.image(), cluster.image().topic(id).orElseThrow());
  }

  @Test
  void theAuditEntryOmitsTheDocument() {
    assertThat(Audit.describe(new AlterTopicSchemaRequest("t", "{\n}")))
        .containsExactly("set the schema of topic t (3 characters)");
  }
}
