package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SharedCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The current Java client falls back to the protocol before KIP-890 if the brokers do not offer EndTxn 5. */
@Tag("groups")
class OldTransactionProtocolIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(
      new SharedCluster(ClusterHarness.combined(1).withKafka().with("kafka.api.max.versions", "EndTxn:4")));

  @AutoClose
  private final Observer cluster = new Observer(TARGET.bootstrapServers());

  @Test
  void theBrokerDoesNotReportTransactionVersion2() throws Exception {
    assumeTrue(TARGET.isOttla());
    assertThat(cluster.admin().describeFeatures().featureMetadata().get().finalizedFeatures())
        .doesNotContainKey("transaction.version");
    assertThat(TransactionEdgeCases.epochAfterTwoTransactions(cluster)).isZero();
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aProducerCommitsAbortsAndIsFenced() throws Exception {
    try (ClientProcess client = TestClient.JAVA_4_CLASSIC.start(cluster.servers())) {
      TransactionScenario.run(client, cluster);
      client.finish();
    }
  }

  @Test
  void aTransactionThatTimesOutIsAbortedAndCannotCommit() throws Exception {
    TransactionEdgeCases.timeout(cluster);
  }

  @Test
  void pipelinedBatchesKeepTheirOrderAcrossManyTransactions() throws Exception {
    TransactionEdgeCases.pipelining(cluster);
  }

  @Test
  void aProducerContinuesAfterARejectedRecord() throws Exception {
    TransactionEdgeCases.rejectedRecord(cluster);
  }
}
