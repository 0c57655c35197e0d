package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Transactions write to a tiered and a compacted topic. No group commits, so the positions never change. */
class TransactionCheckTest {
  private final Pipeline pipeline = new Pipeline();
  private final TestCluster cluster = pipeline.cluster;
  private final Pipeline.Log debits = pipeline.log("debits");
  private final Pipeline.Log totals = pipeline.log("totals");

  @BeforeEach
  void raiseLevel() {
    cluster.log.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5));
  }

  private void commit() {
    if (cluster.log.image().topic(InternalTopic.TRANSACTIONS).isEmpty()) {
      cluster.log.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.TRANSACTIONS.idSetting(),
          cluster.log.create("__transaction_state", 1, 1, 2).toString()));
    }
    debits.append(2);
    totals.append(2);
  }

  /** Uses a new writer, which has only the stored result of the previous check. */
  private JsonNode check() throws InterruptedException {
    cluster.nowMs += 60_000;
    pipeline.writer(pipeline.view(1), 1 << 20).write(false);
    return cluster.newest().required("transactions");
  }

  private List<String> incomplete() throws InterruptedException {
    return check().required("incomplete_topics").valueStream().map(JsonNode::asString).toList();
  }

  @Test
  void aTopicIsIncompleteUntilItsPartOfAnUploadedTransactionIsUploaded() throws InterruptedException {
    assertThat(incomplete()).isEmpty();
    commit();
    debits.upload();
    assertThat(incomplete()).containsExactly("totals");
    totals.upload();
    assertThat(incomplete()).isEmpty();
    assertThat(check().required("used").asBoolean()).isTrue();
  }

  @Test
  void withoutTransactionsABacklogIsComplete() throws InterruptedException {
    debits.append(2);
    debits.upload(1);
    assertThat(incomplete()).isEmpty();
    assertThat(check().required("used").asBoolean()).isFalse();
  }

  @Test
  void transactionsWithoutAnyUploadCauseNoCheckpoint() throws InterruptedException {
    check();
    commit();
    assertThat(incomplete()).isEmpty();
    cluster.bucket.clearRequests();
    commit();
    assertThat(incomplete()).isEmpty();
    assertThat(cluster.bucket.count(Operation.PUT)).isZero();
  }

  @Test
  void anOpenTransactionCanHideACommittedOne() throws InterruptedException {
    totals.open = 0;
    totals.append(1);
    commit();
    debits.upload();
    assertThat(incomplete()).containsExactly("totals");
  }

  @ParameterizedTest
  @ValueSource(strings = {"totals", Pipeline.CONTROLLERS, Pipeline.COORDINATORS})
  void aTopicIsIncompleteWhileTheClusterCannotBeQueried(String unavailable) throws InterruptedException {
    commit();
    debits.upload();
    totals.upload();
    pipeline.unavailable.add(unavailable);
    assertThat(incomplete()).contains("totals");
    pipeline.unavailable.clear();
    assertThat(incomplete()).isEmpty();
  }
}
