package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.kafka.api.admin.Requests.BROKER;
import static io.ottla.broker.kafka.api.admin.Requests.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** DescribeTopicPartitions and ListConfigResources. */
class ListingApisTest {
  private final AdminFixture cluster = new AdminFixture();

  private DescribeTopicPartitionsResponseData describe(DescribeTopicPartitionsRequestData request) {
    return cluster.send(request, DescribeTopicPartitionsResponseData.class);
  }

  /** Follows the cursors, and returns the partitions and errors of all pages. */
  private List<String> allPages(int limit, String... topics) {
    DescribeTopicPartitionsRequestData request = Requests.describePartitions(topics).setResponsePartitionLimit(limit);
    List<String> found = new ArrayList<>();
    for (int pages = 0; pages < 10; pages++) {
      DescribeTopicPartitionsResponseData page = describe(request);
      assertThat(page.topics().stream().mapToInt(topic -> topic.partitions().size()).sum())
          .isLessThanOrEqualTo(Math.max(1, limit));
      page.topics().forEach(topic -> {
        if (topic.partitions().isEmpty()) {
          found.add(topic.name() + ":" + Errors.forCode(topic.errorCode()));
        }
        topic.partitions().forEach(partition -> found.add(topic.name() + "-" + partition.partitionIndex()));
      });
      if (page.nextCursor() == null) {
        return found;
      }
      request.setCursor(new Cursor().setTopicName(page.nextCursor().topicName())
          .setPartitionIndex(page.nextCursor().partitionIndex()));
    }
    throw new AssertionError("the cursor does not advance: " + found);
  }

  private List<String> resources(Byte... types) {
    return cluster.send(new ListConfigResourcesRequestData().setResourceTypes(List.of(types)),
        ListConfigResourcesResponseData.class).configResources().stream()
        .map(one -> ConfigResource.Type.forId(one.resourceType()) + " " + one.resourceName()).toList();
  }

  @Test
  void pagesOfEverySizeContainEachPartitionAndEachErrorOnce() {
    cluster.createTopic("audit", Collections.nCopies(3, List.of(1)));
    cluster.createTopic("users", List.of(List.of(1)));

    for (int limit = -1; limit <= 7; limit++) {
      assertThat(allPages(limit)).containsExactly("audit-0", "audit-1", "audit-2", "orders-0", "orders-1", "users-0");
      assertThat(allPages(limit, "users", "missing", "audit", "users")).containsExactly("audit-0", "audit-1", "audit-2",
          "missing:UNKNOWN_TOPIC_OR_PARTITION", "users-0");
    }
  }

  @Test
  void aPageHasAtMost2000Partitions() {
    cluster.createTopic("large", Collections.nCopies(2_001, List.of(1)));

    var page = describe(Requests.describePartitions().setResponsePartitionLimit(Integer.MAX_VALUE));
    assertThat(page.topics()).extracting(topic -> topic.partitions().size()).containsExactly(2_000);
    assertThat(page.nextCursor().partitionIndex()).isEqualTo(2_000);
  }

  @Test
  void aListingContinuesAfterTheCursorsTopicWasDeleted() {
    var page =
        describe(Requests.describePartitions().setCursor(new Cursor().setTopicName("gone").setPartitionIndex(1)));
    assertThat(page.topics().find("orders").partitions()).hasSize(2);
  }

  @Test
  void aCursorOutsideTheRequestedTopicsIsRejected() {
    for (Cursor cursor : List.of(new Cursor().setTopicName("other"),
        new Cursor().setTopicName("orders").setPartitionIndex(-1))) {
      assertThat(cluster.errors(Requests.describePartitions("orders").setCursor(cursor)))
          .containsExactly(Errors.INVALID_REQUEST);
    }
  }

  @Test
  void aPartitionReportsItsEligibleAndUnreachableReplicas() {
    UUID orders = cluster.image().topic("orders").orElseThrow().id();
    cluster.append(new MetadataRecord.PartitionChange(orders, 0, null, List.of(1), List.of(2), null, null, null, null,
        null, null));

    assertThat(describe(Requests.describePartitions("orders")).topics().find("orders").partitions())
        .extracting(one -> one.leaderId(), one -> one.isrNodes(), one -> one.eligibleLeaderReplicas(),
            one -> one.lastKnownElr(), one -> one.offlineReplicas())
        .containsExactly(tuple(1, List.of(1), List.of(2), List.of(), List.of()),
            tuple(-1, List.of(3), List.of(), List.of(), List.of(3, 4)));
  }

  @Test
  void neitherAPageNorItsCursorRevealsATopicThatTheCallerMayNotDescribe() {
    cluster.createTopic("secret", List.of(List.of(1)));
    cluster.asAliceWith(AclOperation.READ, ResourceType.TOPIC, "orders");

    assertThat(describe(Requests.describePartitions().setResponsePartitionLimit(2)).nextCursor()).isNull();
    assertThat(allPages(1)).containsExactly("orders-0", "orders-1");
    assertThat(allPages(1, "secret", "missing")).containsExactly("missing:TOPIC_AUTHORIZATION_FAILED",
        "secret:TOPIC_AUTHORIZATION_FAILED");
  }

  @Test
  void aBrokerWithOutdatedMetadataFailsTheRequestInsteadOfListingNoTopics() {
    cluster.outdated = true;
    cluster.outage = ErrorCode.CONTROLLER_NOT_AVAILABLE;
    assertThatThrownBy(() -> describe(Requests.describePartitions())).isInstanceOf(OttlaException.class);
  }

  @Test
  void theResourcesWithSettingsAreTheTopicsAndTheReachableBrokers() {
    assertThat(resources()).containsExactly("BROKER 1", "BROKER 2", "TOPIC orders");
    assertThat(resources(BROKER, BROKER)).containsExactly("BROKER 1", "BROKER 2");
    assertThat(resources(ConfigResource.Type.GROUP.id())).isEmpty();
    assertThat(cluster.send(new ListConfigResourcesRequestData(), (short) 0).data()).as("client metrics")
        .isEqualTo(new ListConfigResourcesResponseData());
    assertThat(cluster.errors(new ListConfigResourcesRequestData().setResourceTypes(List.of((byte) 99))))
        .containsExactly(Errors.UNSUPPORTED_VERSION);
  }

  @Test
  void onlyTheTopicsThatTheCallerMayDescribeAreListedAsResources() {
    cluster.createTopic("secret", List.of(List.of(1)));
    cluster.asAliceWith(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    cluster.asAliceWith(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "orders");

    assertThat(resources(TOPIC)).containsExactly("TOPIC orders");
  }
}
