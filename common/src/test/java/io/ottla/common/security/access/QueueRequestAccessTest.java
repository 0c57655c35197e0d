package io.ottla.common.security.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataFixtures;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the active controller authorizes a queue's definition, and how the request is audited. */
class QueueRequestAccessTest {
  private static final Caller AMY = new Caller("User:amy", Set.of("Group:shop"), "10.0.0.1");
  private final AclEnforcer acls = new AclEnforcer(
      NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
          "127.0.0.1:1", "authentication.mechanisms", "basic", "authorizer", "acl", "super.users",
          "User:admin;Group:admins", "listener.security.protocol.map", "CLIENT:PLAINTEXT")).security(),
      _ -> {});

  private MetadataImage image = MetadataFixtures.next(MetadataFixtures.threeBrokersOneTopic(),
      allow(AclOperation.READ, ResourceType.GROUP), allow(AclOperation.READ, ResourceType.TOPIC),
      allow(AclOperation.WRITE, ResourceType.TOPIC));

  private static MetadataRecord allow(AclOperation operation, ResourceType type) {
    return new MetadataRecord.AclRecord(
        new Acl(type, Acl.ANY, PatternType.LITERAL, "Group:shop", Acl.ANY, operation, Permission.ALLOW));
  }

  private static AlterQueueRequest put(@Nullable Caller owner, @Nullable Webhook webhook) {
    return new AlterQueueRequest(AlterQueueRequest.Action.PUT, "work",
        new QueueDefinition("jobs", new UUID(1, 1), 1, new UUID(2, 2), 0, "earliest", 0, List.of(),
            new QueueSettings(30_000, 5, List.of(0L), "orders", 10), webhook,
            owner == null ? null : QueueOwner.of(owner, SecurityImage.EMPTY), null, null));
  }

  private @Nullable ErrorCode errorForOwner(@Nullable Caller owner) {
    try {
      acls.require(image, AMY, put(owner, null));
      return null;
    } catch (OttlaException e) {
      return e.code();
    }
  }

  @Test
  void theOwnerMustBeTheClient() {
    assertThat(errorForOwner(AMY)).isNull();
    assertThat(errorForOwner(null)).isEqualTo(ErrorCode.NOT_AUTHORIZED);
    assertThat(List.of(new Caller("User:admin", AMY.groups(), AMY.host()),
        new Caller(AMY.principal(), Set.of("Group:admins"), AMY.host()),
        new Caller(AMY.principal(), AMY.groups(), "10.0.0.2")))
        .allMatch(forged -> errorForOwner(forged) == ErrorCode.NOT_AUTHORIZED);
  }

  @ParameterizedTest(name = "typed: {0}")
  @ValueSource(booleans = {false, true})
  void aDeadLetterTopicWithASchemaNeedsAlterConfigs(boolean typed) {
    image = MetadataFixtures.next(image,
        typed ? new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "value.schema.validation", "id")
            : new MetadataRecord.SchemaRecord(MetadataFixtures.TOPIC, 1, "{}"));
    assertThat(errorForOwner(AMY)).isEqualTo(ErrorCode.NOT_AUTHORIZED);
    image = MetadataFixtures.next(image, allow(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC));
    assertThat(errorForOwner(AMY)).isNull();
  }

  private static AlterResourceConfigsRequest deadLetters(Caller owner) {
    return new AlterResourceConfigsRequest(ConfigResource.Type.GROUP, "jobs",
        List.of(new Change(ShareGroupConfigs.DEAD_LETTER_TOPIC.name(), " dead")), false,
        QueueOwner.of(owner, SecurityImage.EMPTY));
  }

  private static MetadataRecord deny(AclOperation operation, String topic) {
    return new MetadataRecord.AclRecord(
        new Acl(ResourceType.TOPIC, topic, PatternType.LITERAL, "User:amy", Acl.ANY, operation, Permission.DENY));
  }

  @Test
  void aGroupsDeadLetterTopicNeedsThePermissionsToCopyTheRecordsOfEachQueue() {
    image = MetadataFixtures.next(image, allow(AclOperation.ALTER_CONFIGS, ResourceType.GROUP),
        new MetadataRecord.QueueRecord(new QueueDefinition("jobs", new UUID(1, 1), 1, MetadataFixtures.TOPIC, 0,
            "earliest", 0, List.of(), new QueueSettings(30_000, 5, List.of(0L), null, 10), null)));
    acls.require(image, AMY, deadLetters(AMY));

    assertThatThrownBy(() -> acls.require(image, AMY, deadLetters(Caller.user("admin", AMY.host()))))
        .hasMessageContaining("another principal");
    image = MetadataFixtures.next(image, deny(AclOperation.READ, "orders"));
    assertThatThrownBy(() -> acls.require(image, AMY, deadLetters(AMY))).hasMessageContaining("READ on each topic")
        .hasMessageNotContaining("orders");
    image = MetadataFixtures.next(image, deny(AclOperation.WRITE, "dead"));
    assertThatThrownBy(() -> acls.require(image, AMY, deadLetters(AMY))).hasMessageContaining("WRITE on topic dead");
  }

  private void alterGroup(MetadataImage at, String setting, @Nullable String value) {
    acls.require(at, AMY,
        new AlterResourceConfigsRequest(ConfigResource.Type.GROUP, "jobs", List.of(new Change(setting, value)), false));
  }

  @ParameterizedTest
  @CsvSource({"share.delivery.count.limit,1", "share.record.lock.duration.ms,1000",
      "share.partition.max.record.locks,", "errors.deadletterqueue.topic.name,",
      "errors.deadletterqueue.topic.name,''"})
  void aGroupSettingThatChangesQueuesNeedsReadOnTheGroupAndOnEachTopic(String setting, @Nullable String value) {
    MetadataRecord denyGroup = new MetadataRecord.AclRecord(new Acl(ResourceType.GROUP, "jobs", PatternType.LITERAL,
        "User:amy", Acl.ANY, AclOperation.READ, Permission.DENY));
    image = MetadataFixtures.next(image, allow(AclOperation.ALTER_CONFIGS, ResourceType.GROUP));
    alterGroup(MetadataFixtures.next(image, denyGroup), setting, value); // the group has no queue yet

    image = MetadataFixtures.next(image,
        new MetadataRecord.QueueRecord(new QueueDefinition("jobs", new UUID(1, 1), 1, MetadataFixtures.TOPIC, 0,
            "earliest", 0, List.of(), new QueueSettings(30_000, 5, List.of(0L), "dead", 10), null)));
    alterGroup(image, setting, value);
    image = MetadataFixtures.next(image, deny(AclOperation.READ, "orders"));
    assertThatThrownBy(() -> alterGroup(image, setting, value)).hasMessageContaining("READ on each topic");
    image = MetadataFixtures.next(image, denyGroup);
    assertThatThrownBy(() -> alterGroup(image, setting, value)).hasMessageContaining("READ on group jobs");
    alterGroup(image, ShareGroupConfigs.SESSION_TIMEOUT.name(), "50000");
  }

  @Test
  void aShareConsumerNeedsOnlyReadAndCanNameOnlyTheGroupsOwner() {
    Caller admin = Caller.user("admin", "10.0.0.9");
    AlterQueueRequest join =
        new AlterQueueRequest(AlterQueueRequest.Action.JOIN, "work", put(admin, null).definition());
    image = MetadataFixtures.next(image, deny(AclOperation.WRITE, "orders"));
    assertThatThrownBy(() -> acls.require(image, AMY, join)).hasMessageContaining("settings have changed");

    image = MetadataFixtures.next(image, new MetadataRecord.ConfigRecord(ConfigResource.group("jobs"),
        ShareGroupConfigs.OWNER, QueueOwner.of(admin, SecurityImage.EMPTY).text()));
    acls.require(image, AMY, join);
    assertThatThrownBy(() -> acls.require(MetadataFixtures.next(image, deny(AclOperation.READ, "work")), AMY, join))
        .hasMessageContaining("READ on topic work");
  }

  @ParameterizedTest
  @CsvSource({"https://example.com/t0ken?t0ken, https://example.com:443", "HTTP://my_host?t0ken, http://my_host:80",
      "http://[::1]:8000#t0ken, http://[::1]:8000", "http://10.0.0.1:81, http://10.0.0.1:81",
      "https://t0ken@example.com/, an invalid URL"})
  void theAuditEntryHasTheDestinationWithoutPathAndQuery(String url, String destination) {
    assertThat(Audit.describe(put(AMY, new Webhook(url, 1000, Webhook.State.ACTIVE, "t0ken", null, 0))))
        .singleElement().asString().endsWith(" to " + destination).doesNotContain("t0ken");
  }
}
