package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * What a client may do is decided again where it happens, in its own name: here the brokers that it talks to let
 * everything pass.
 */
@Tag("security")
class ForwardedRightsTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller BOB = Caller.user("bob", "10.0.0.2");
  private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("audit");

  private final ListAppender<ILoggingEvent> noted = new ListAppender<>();

  @TempDir
  private Path root;

  @BeforeEach
  void listen() {
    noted.start();
    AUDIT.setLevel(Level.INFO);
    AUDIT.addAppender(noted);
  }

  @AfterEach
  void stopListening() {
    AUDIT.detachAppender(noted);
    AUDIT.setLevel(null);
  }

  private static Acl alice(AclOperation operation, ResourceType type, String name) {
    return new Acl(type, name, PatternType.LITERAL, "User:alice", Acl.ANY, operation, Permission.ALLOW);
  }

  private static void administer(InProcessCluster cluster, BrokerFront front, AdminRequest<?> request) {
    long index = front.admin().administer(request).metadataIndex();
    assertThat(cluster.brokerIds()).allMatch(id -> {
      try {
        return cluster.broker(id).view().awaitIndex(index, Duration.ofSeconds(30));
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    });
  }

  private static RecordResult produce(BrokerFront front, int partition, Caller client) {
    return front.as(client).records().produce(new ProduceCommand("orders",
        List.of(new ProducerRecord(partition, null, null, new byte[1], List.of())), Acks.ALL, 60_000),
        HeldMemory.unlimited()).getFirst();
  }

  private static void refuses(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class,
        refusal -> assertThat(refusal.code()).as(refusal.getMessage()).isEqualTo(ErrorCode.NOT_AUTHORIZED));
  }

  private void noted(String principal, String operation, String resource) {
    assertThat(noted.list).extracting(ILoggingEvent::getFormattedMessage).anyMatch(line -> line.startsWith(
        "event=denied principal=\"" + principal + "\" source=10.0.0.") && line.contains("operation=" + operation)
        && line.contains("resource=\"" + resource + "\""));
  }

  @Test
  void leadersCoordinatorsAndControllersDecideForThemselves() throws Exception {
    try (InProcessCluster cluster = new InProcessCluster(root,
        Map.of("authentication.mechanisms", "basic", "authorizer", "acl", "super.users", "User:admin"));
        StreamLoop peers = new StreamLoop(NodeFaults.OFF, cluster.credentials())) {
      BrokerFront front = BrokerFront.of(cluster, 101, peers);
      administer(cluster, front, new CreateTopicRequest("orders", null, null,
          Map.of(0, List.of(102, 103)), Map.of(), false));
      administer(cluster, front,
          AlterSecurityRequest.ofAcls(List.of(alice(AclOperation.WRITE, ResourceType.TOPIC, "orders"),
              alice(AclOperation.READ, ResourceType.GROUP, "ga")), List.of()));

      assertThat(produce(front, 0, ALICE)).isInstanceOf(RecordResult.Written.class);
      // The leader returns BUSY instead of a denial if the controller is slow to confirm that its ACLs are current.
      RecordResult denied = await().atMost(Duration.ofMinutes(1)).until(() -> produce(front, 0, BOB),
          result -> !(result instanceof RecordResult.Failed failed && failed.code() == ErrorCode.BUSY));
      assertThat(denied).isInstanceOfSatisfying(RecordResult.Failed.class,
          failed -> assertThat(failed.code()).isEqualTo(ErrorCode.NOT_AUTHORIZED));
      noted("User:bob", "WRITE", "TOPIC:orders");
      assertThat(front.as(ALICE).records().offsets("orders", 0).end()).as("she may see it, and nothing of his is "
          + "there").isOne();
      refuses(() -> front.as(ALICE).records()
          .read(new ReadCommand("orders", 0, OffsetSpec.earliest(), 1_000, 1, 10, 0, null), HeldMemory.unlimited()));
      refuses(() -> front.as(ALICE).records().deleteRecords("orders", 0, 1, null));
      noted("User:alice", "DELETE", "TOPIC:orders");

      refuses(() -> front.as(ALICE).admin().administer(new DeleteTopicRequest("orders")));
      refuses(() -> front.as(BOB).admin().administer(new CreateTopicRequest("more", 1, 1, null, Map.of(), false)));
      noted("User:bob", "CREATE", "TOPIC:more");

      GroupCall.CreateMember joins = new GroupCall.CreateMember("ga", "one", new MemberSettings(true, new TreeMap<>()));
      front.as(ALICE).groups().call(joins);
      int coordinator = coordinator(cluster.broker(101).view().image());
      BrokerFront other = BrokerFront.of(cluster, coordinator == 101 ? 102 : 101, peers);
      refuses(() -> other.as(BOB).groups().call(joins));
      noted("User:bob", "READ", "GROUP:ga");
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static int coordinator(MetadataImage image) {
    List<PartitionState> partitions = image.offsetsTopic().orElseThrow().partitions();
    return partitions.get(StatePartition.partitionOf("ga", partitions.size())).leader();
  }
}
