package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.access.AclEnforcer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Leaders and coordinators whose metadata or settings are older than those of the broker that a client talks to. */
class OutdatedRightsTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller ADMIN = Caller.user("admin", "10.0.0.1");

  private final List<AclOperation> denied = new ArrayList<>();
  private final AclEnforcer rights = new AclEnforcer(
      NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
          "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2", "authentication.mechanisms",
          "basic", "super.users", "User:admin", "authorizer", "acl")).security(),
      denied::add);
  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final UUID topic = log.create("orders", 1, 1);
  private MetadataImage known = log.image();
  private boolean cutOff;
  private final ForwardedAuthorizer forwarded = new ForwardedAuthorizer(rights, new MetadataLogView(1, log) {
    @Override
    public MetadataImage image() {
      return known;
    }

    @Override
    public boolean catchUp(Duration timeout) {
      known = cutOff ? known : log.image();
      return !cutOff;
    }
  });

  private static MetadataRecord allow(AclOperation operation, ResourceType type, String name) {
    return new MetadataRecord.AclRecord(
        new Acl(type, name, PatternType.LITERAL, "User:alice", Acl.ANY, operation, Permission.ALLOW));
  }

  private static void refuses(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class,
        refusal -> assertThat(refusal.code()).isEqualTo(code));
  }

  private static List<Action> describes(MetadataImage image) {
    return GroupCallCodec.INSTANCE.actions(new GroupCall.DescribeGroup("ga"), image);
  }

  private void write() {
    forwarded.require(List.of(ALICE), AclOperation.WRITE, topic);
  }

  @Test
  void aRightThatIsNewsHereIsLookedForBeforeAnythingIsDenied() {
    log.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    log.add(allow(AclOperation.WRITE, ResourceType.TOPIC, "orders"),
        allow(AclOperation.DESCRIBE, ResourceType.GROUP, "ga"));
    cutOff = true;
    refuses(ErrorCode.BUSY, this::write);
    refuses(ErrorCode.NOT_LEADER, () -> forwarded.require(List.of(ALICE), AclOperation.DELETE, topic));
    refuses(ErrorCode.NOT_COORDINATOR, () -> forwarded.require(List.of(ALICE), OutdatedRightsTest::describes));
    cutOff = false;
    write();
    forwarded.require(List.of(ALICE), OutdatedRightsTest::describes);
    assertThat(denied).as("nothing that was uncertain").isEmpty();
  }

  @Test
  void whatIsDeniedForCertainIsNotedOnce() {
    refuses(ErrorCode.NOT_AUTHORIZED, this::write);
    refuses(ErrorCode.NOT_AUTHORIZED, () -> forwarded.require(List.of(ALICE), OutdatedRightsTest::describes));
    assertThat(denied).containsExactly(AclOperation.WRITE, AclOperation.DESCRIBE);
  }

  /** No list can take anything from them, and other nodes may not know them yet. */
  @Test
  void nobodyDecidesAgainAboutSuperUsers() {
    assertThat(rights.toForward(List.of(ADMIN))).isNull();
    assertThat(rights.toForward(List.of(ALICE))).containsExactly(ALICE);
  }

  /** Their records are in one batch: it is taken apart, and only hers is answered that nobody knows. */
  @Test
  void whoIsRefusedKeepsNoSuperUserWaiting() {
    cutOff = true;
    refuses(ErrorCode.NOT_AUTHORIZED,
        () -> forwarded.require(rights.toForward(List.of(ADMIN, ALICE)), AclOperation.WRITE, topic));
    forwarded.require(rights.toForward(List.of(ADMIN)), AclOperation.WRITE, topic);
    refuses(ErrorCode.BUSY, () -> forwarded.require(rights.toForward(List.of(ALICE)), AclOperation.WRITE, topic));
  }
}
