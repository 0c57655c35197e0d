package io.ottla.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.gateway.ReadCommand;
import io.ottla.broker.gateway.ReadResult;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.common.security.Caller;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

class AuthorizedRecordsTest {
  private static final ReadResult NOTHING = new ReadResult(List.of(), 0, 0, 0, new UUID(0, 1));
  private static final SecurityImage ALLOWED = new SecurityImage(1, TreePMap.empty(), TreePMap.empty(),
      TreePSet.singleton(new Acl(ResourceType.TOPIC, "a", PatternType.LITERAL, "User:alice", Acl.ANY, AclOperation.READ,
          Permission.ALLOW)),
      TreePMap.empty());

  private long nowMs;
  private long revokedMs = Long.MAX_VALUE;
  private final RecordGateway cluster = mock(RecordGateway.class);

  private RecordGateway records(String authorizer) {
    // without records a read takes the time that it may
    when(cluster.read(any(), any())).thenAnswer(call -> {
      ReadCommand command = call.getArgument(0);
      for (long endMs = nowMs + command.timeoutMs(); nowMs < endMs; command.check().run()) {
        nowMs += command.check().untilNextMs(endMs - nowMs);
      }
      return NOTHING;
    });
    Access access = new Access(
        NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
            "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2", "authentication.mechanisms",
            "basic", "super.users", "User:admin", "authorizer", authorizer)).security(),
        () -> nowMs < revokedMs ? ALLOWED : SecurityImage.EMPTY, new SimpleMeterRegistry());
    return new AuthorizedRecords(cluster, access, new RequestContext(Caller.user("alice", "127.0.0.1"), "CLIENT"));
  }

  private static ReadCommand waiting(int ms) {
    return new ReadCommand("a", 0, OffsetSpec.latest(), 1, 1, 1, ms, null);
  }

  @Test
  void aReadThatWaitsEndsWithTheRightToIt() {
    RecordGateway records = records("acl");
    revokedMs = 5_500;
    assertThatThrownBy(() -> records.read(waiting(60_000), HeldMemory.unlimited())).isInstanceOf(OttlaException.class)
        .hasMessageContaining("READ on topic a");
    assertThat(nowMs).isBetween(5_500L, 6_500L);
  }

  @Test
  void batchesNeedTheSameRight() {
    RecordGateway records = records("acl");
    revokedMs = 0;

    assertThatThrownBy(() -> records.readBatches(waiting(0), HeldMemory.unlimited())).isInstanceOf(OttlaException.class)
        .hasMessageContaining("READ on topic a");
  }

  @Test
  void aReadThatIsAllowedWaitsAsLongAsItWasTold() {
    assertThat(records("acl").read(waiting(3_300), HeldMemory.unlimited())).isEqualTo(NOTHING);
    assertThat(nowMs).isEqualTo(3_300);
  }

  @Test
  void withoutListsNothingIsAsked() {
    revokedMs = 0;
    assertThat(records("none").read(waiting(60_000), HeldMemory.unlimited())).isEqualTo(NOTHING);
    assertThat(nowMs).isEqualTo(60_000);
  }
}
