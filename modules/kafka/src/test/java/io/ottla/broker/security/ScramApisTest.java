package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.admin.ScramAdmin;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.kafka.api.admin.AdminCalls;
import io.ottla.broker.kafka.api.admin.ScramApis;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.ScramCredentialRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.junit.jupiter.api.Test;

/** The Kafka APIs for SCRAM credentials, with ACLs enabled and a controller that records the requests. */
class ScramApisTest {
  private static final short VERSION = 0;

  private final MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of(
      new MetadataRecord.RegisterBroker(1, new UUID(0, 1), List.of(new UUID(1, 1)), List.of(), null,
          MetadataLevel.FEATURES),
      new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4), new UserRecord(new User("alice", "v", true)),
      new UserRecord(new User("bob", "v", true)),
      new ScramCredentialRecord(ScramCredential.of(new ScramCredential.Id("alice", null, ScramMechanism.SCRAM_SHA_512),
          new byte[1], 8192, new byte[64]))));
  private String caller = "admin";
  private ErrorCode failureOfBadName = ErrorCode.INVALID_CONFIG;
  private final List<AlterSecurityRequest> accepted = new ArrayList<>();
  private final AdminGateway controller = new AdminGateway() {
    @Override
    @SuppressWarnings("unchecked")
    public <R extends AdminResponse> R administer(AdminRequest<R> request) {
      AlterSecurityRequest change = (AlterSecurityRequest) request;
      if (change.users().stream().anyMatch(user -> user.name().equals("bad name"))) {
        throw failureOfBadName.exception("Failed.");
      }
      accepted.add(change);
      return (R) new AlterTopicConfigsResponse(1);
    }
  };

  /** Returns an implementation of the interface whose methods all return the same value. */
  private static <T> T always(Class<T> type, Object value) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> value));
  }

  /** Returns the response as a client decodes it. */
  private ApiMessage send(AbstractRequest request) {
    Access access = new Access(
        NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
            "127.0.0.1:1", "listeners", "CLIENT://127.0.0.1:1,INTERNAL://127.0.0.1:2", "authentication.mechanisms",
            "basic", "super.users", "User:admin", "authorizer", "acl")).security(),
        image::security, new SimpleMeterRegistry());
    RequestContext context = new Admission(new Throttle(() -> SecurityImage.EMPTY, () -> 0, new SimpleMeterRegistry()),
        new UserLimits(100, 2))
        .admit(new Authentication(Caller.user(caller, "127.0.0.1"), true, () -> true), "KAFKA", new FakeTransport());
    KafkaApi api = new ScramApis(new AdminCalls(
        new AdminFacade(always(AdminGatewayFactory.class, controller), new FixedView(1, 1, image), access), () -> 0))
        .apis().stream().filter(one -> one.key() == request.apiKey()).findFirst().orElseThrow();
    AbstractResponse response = api.handler()
        .apply(new KafkaCall(context, VERSION, "", HeldMemory.unlimited(), always(KafkaSession.class, "")), request)
        .join();
    return AbstractResponse
        .parseResponse(request.apiKey(), MessageUtil.toByteBufferAccessor(response.data(), VERSION), VERSION).data();
  }

  private DescribeUserScramCredentialsResponseData describe(String... users) {
    return (DescribeUserScramCredentialsResponseData) send(
        new DescribeUserScramCredentialsRequest.Builder(new DescribeUserScramCredentialsRequestData()
            .setUsers(users.length == 0 ? null : Stream.of(users).map(user -> new UserName().setName(user)).toList()))
            .build(VERSION));
  }

  private Map<String, Errors> alter(List<ScramCredentialDeletion> deletions, ScramCredentialUpsertion... upsertions) {
    var response = (AlterUserScramCredentialsResponseData) send(new AlterUserScramCredentialsRequest.Builder(
        new AlterUserScramCredentialsRequestData().setDeletions(deletions).setUpsertions(List.of(upsertions)))
        .build(VERSION));
    return response.results().stream()
        .collect(Collectors.toMap(result -> result.user(), result -> Errors.forCode(result.errorCode())));
  }

  private static ScramCredentialUpsertion upsert(String user, int mechanism) {
    return new ScramCredentialUpsertion().setName(user).setMechanism((byte) mechanism).setIterations(4096)
        .setSalt(new byte[16]).setSaltedPassword(new byte[32 * mechanism]);
  }

  private static ScramCredentialDeletion delete(String user, int mechanism) {
    return new ScramCredentialDeletion().setName(user).setMechanism((byte) mechanism);
  }

  @Test
  void describeListsOnlyUsersWithCredentials() {
    assertThat(describe().results()).singleElement().satisfies(result -> {
      assertThat(result.user()).isEqualTo("alice");
      assertThat(result.credentialInfos()).map(info -> info.mechanism() + " " + info.iterations())
          .containsExactly("2 8192");
    });
    assertThat(describe("alice", "bob", "eve", "eve").results()).map(result -> Errors.forCode(result.errorCode()))
        .containsExactly(Errors.NONE, Errors.RESOURCE_NOT_FOUND, Errors.DUPLICATE_RESOURCE);
  }

  @Test
  void oneRequestCreatesMissingUsersAndIsAuditedWithoutSecrets() {
    try (AuditLines audit = new AuditLines()) {
      assertThat(alter(List.of(delete("alice", 2)), upsert("new", 1), upsert("new", 2), upsert("bob", 1)).values())
          .hasSize(3).containsOnly(Errors.NONE);
      assertThat(accepted).hasSize(1);
      assertThat(audit.of("changed")).map(line -> line.replaceFirst(".*change=", "")).containsExactly(
          "\"user CREATE new enabled=true\"", "\"new credential SCRAM-SHA-256 of user new with 4096 iterations\"",
          "\"new credential SCRAM-SHA-512 of user new with 4096 iterations\"",
          "\"new credential SCRAM-SHA-256 of user bob with 4096 iterations\"",
          "\"removed credential SCRAM-SHA-512 of user alice\"");
    }
  }

  @Test
  void anInvalidChangeFailsOnlyForItsUser() {
    assertThat(alter(List.of(delete("bob", 1), delete("alice", 2)), upsert("alice", 2), upsert("", 1),
        upsert("md5", 3), upsert("weak", 1).setIterations(4095), upsert("short", 1).setSaltedPassword(new byte[0]),
        upsert("bad name", 1), upsert("good", 1)))
        .isEqualTo(Map.of("bob", Errors.RESOURCE_NOT_FOUND, "alice", Errors.DUPLICATE_RESOURCE, "",
            Errors.UNACCEPTABLE_CREDENTIAL, "md5", Errors.UNSUPPORTED_SASL_MECHANISM, "weak",
            Errors.UNACCEPTABLE_CREDENTIAL, "short", Errors.UNACCEPTABLE_CREDENTIAL, "bad name",
            Errors.UNACCEPTABLE_CREDENTIAL, "good", Errors.NONE));
    assertThat(accepted).flatMap(AlterSecurityRequest::newScramCredentials).map(ScramCredential::user)
        .containsExactly("good");
  }

  @Test
  void anUnknownOutcomeIsReportedForAllUsersWithoutAnotherAttempt() {
    failureOfBadName = ErrorCode.INDETERMINATE;
    assertThat(alter(List.of(), upsert("bad name", 1), upsert("good", 1)).values())
        .containsExactly(Errors.REQUEST_TIMED_OUT, Errors.REQUEST_TIMED_OUT);
    assertThat(accepted).isEmpty();
  }

  @Test
  void aCallerWithoutAclsCanNeitherDescribeNorChangeEvenOwnCredentials() {
    caller = "alice";
    assertThat(describe("alice").errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
    assertThat(alter(List.of(delete("eve", 1)), upsert("alice", 1)).values()).hasSize(2)
        .containsOnly(Errors.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(accepted).isEmpty();
  }

  @Test
  void nothingIsSentForTooManyUsers() {
    assertThat(alter(List.of(), IntStream.rangeClosed(0, ScramAdmin.MAX_USERS).mapToObj(at -> upsert("u" + at, 1))
        .toArray(ScramCredentialUpsertion[]::new)).values()).containsOnly(Errors.INVALID_REQUEST);
    assertThat(accepted).isEmpty();
  }
}
