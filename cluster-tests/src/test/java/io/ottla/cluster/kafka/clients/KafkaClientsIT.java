package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.ClusterHarness;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Unmodified third-party clients, frameworks and tools work on the Kafka listener. The tests also pass against Apache
 * Kafka; see CONTRIBUTING.md.
 */
class KafkaClientsIT {
  /** ACLs are enabled for kafka-acls, and the clients connect as an anonymous super user. */
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(ClusterHarness.combined(1).with("authorizer", "acl")
      .with("authentication.mechanisms", "basic").with("allow.anonymous", "true")
      .with("listener.security.protocol.map", "CLIENT:PLAINTEXT").with("super.users", "User:ANONYMOUS")
      .with("offsets.topic.num.partitions", "4"));

  @AutoClose
  private final Observer cluster = new Observer(TARGET.bootstrapServers());

  @ParameterizedTest
  @EnumSource(names = {"JAVA_2_1", "JAVA_4_KIP_848", "KCAT", "KAFKAJS"})
  void aClientProducesConsumesResumesAndAdministers(TestClient client) throws Exception {
    ClientScenario.run(client, cluster);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"JAVA_2_1", "JAVA_4_KIP_848", "KCAT", "KAFKAJS"}, mode = EnumSource.Mode.EXCLUDE)
  void everyOtherClientProducesConsumesResumesAndAdministers(TestClient client) throws Exception {
    ClientScenario.run(client, cluster);
  }

  @Test
  void kafkasCommandLineToolsAdministerTheCluster(@TempDir Path directory) throws Exception {
    ToolsScenario.run(cluster, directory);
  }

  @Test
  void aStreamsApplicationCountsWordsAndRestoresItsState(@TempDir Path directory) throws Exception {
    ApplicationScenarios.wordCount(cluster, directory);
  }

  @Test
  void aDistributedConnectWorkerRunsASourceAndASink(@TempDir Path directory) throws Exception {
    ApplicationScenarios.connect(cluster, directory);
  }

  @Tag("slow")
  @Test
  void aSpringApplicationSendsAndListens() throws Exception {
    ApplicationScenarios.spring(cluster);
  }

  @Tag("slow")
  @Test
  void aSpringListenerCopiesEachRecordOnceAfterARollback() throws Exception {
    ApplicationScenarios.springTransactions(cluster);
  }

  @Test
  void kcatCommitsATransactionAtTheEndOfItsInput(@TempDir Path directory) throws Exception {
    TransactionScenario.kcat(cluster, directory);
  }

  @Test
  void everyTransactionOfTheCurrentJavaClientHasItsOwnEpoch() throws Exception {
    assertThat(TransactionEdgeCases.epochAfterTwoTransactions(cluster)).isEqualTo(2);
  }

  @Test
  void aTransactionThatTimesOutIsAbortedAndCannotCommit() throws Exception {
    TransactionEdgeCases.timeout(cluster);
  }

  @Test
  void aTransactionEndsAlthoughOneOfItsTopicsWasDeleted() throws Exception {
    TransactionEdgeCases.deletedTopic(cluster);
  }

  @Test
  void pipelinedBatchesKeepTheirOrderAcrossManyTransactions() throws Exception {
    TransactionEdgeCases.pipelining(cluster);
  }

  @Test
  void aProducerContinuesAfterARejectedRecord() throws Exception {
    TransactionEdgeCases.rejectedRecord(cluster);
  }

  @Test
  void anOperatorsAbortInOnePartitionAbortsTheWholeTransaction() throws Exception {
    assumeTrue(TARGET.isOttla(), "Kafka aborts only that partition");
    TransactionEdgeCases.abortInOnePartition(cluster);
  }

  @Tag("slow")
  @Test
  void mirrorMakerCopiesTopicsAndGroupOffsetsFromApacheKafka(@TempDir Path directory) throws Exception {
    MigrationScenario.run(cluster, directory);
  }

  @Test
  void theDocumentedOptionsPlaceAKeyInTheSamePartitionOverBothProtocols(@TempDir Path directory) throws Exception {
    KeysScenario.run(cluster, TARGET.restUrl(), directory);
  }

  @Test
  void theManualListsTheApisAndVersionsThatTheBrokerAdvertises() throws Exception {
    assumeTrue(TARGET.isOttla(), "The manual describes Ottla");
    assertThat(ApiTable.documented()).containsExactlyElementsOf(ApiTable.advertised(TARGET.bootstrapServers()));
  }
}
