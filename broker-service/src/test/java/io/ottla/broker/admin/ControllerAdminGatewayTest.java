package io.ottla.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DecommissionBrokerResponse;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ElectLeadersResponse.Elected;
import io.ottla.common.wire.admin.ElectLeadersResponse.Failure;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import io.ottla.common.wire.admin.ReassignPartitionsResponse.PartitionResult;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * How a broker carries administration to the controllers: topics under an id of its own choice, large changes in
 * several requests, and honest about what it does not know.
 */
class ControllerAdminGatewayTest {
  private static final CreateTopicRequest ORDERS = new CreateTopicRequest("orders", 1, 1, null, Map.of(), false);

  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final MetadataLogView view = new MetadataLogView(1, log);
  private final FakeControllers controllers = new FakeControllers();
  private final ControllerAdminGateway gateway = new ControllerAdminGateway(controllers, view,
      new AppliedEverywhere(view, (at, index, maxWaitMs) -> CompletableFuture.completedFuture(true), () -> 0),
      new SecureRandomSource(), null);

  @Test
  void everyCreationHasAnIdOfItsOwnAndSaysWhenItWasChosen() {
    controllers.creation(ControllerAdminGatewayTest::created);
    gateway.administer(ORDERS);
    gateway.administer(ORDERS);
    assertThat(controllers.creations()).extracting(CreateTopicRequest::topicId).doesNotContainNull()
        .doesNotHaveDuplicates();
    assertThat(controllers.creations()).extracting(CreateTopicRequest::chosenAtIndex).containsOnly(log.end());
  }

  @Test
  void aMereCheckNeedsNoId() {
    controllers.creation(ControllerAdminGatewayTest::created);
    gateway.administer(new CreateTopicRequest("orders", 1, 1, null, Map.of(), true));
    assertThat(controllers.creations().getFirst().topicId()).isNull();
  }

  /** M2: refused, so nothing was done, and a fresh id chosen from newer metadata is as good as the first. */
  @Test
  void aStaleIdIsReplacedOnceTheMetadataIsNewer() {
    long first = log.end();
    controllers.creation(request -> {
      if (request.chosenAtIndex() < first + 2) {
        log.add();
        throw new OttlaException(ErrorCode.STALE_TOPIC_ID, "choose another");
      }
      return created(request);
    });
    assertThat(gateway.administer(ORDERS).name()).isEqualTo("orders");
    assertThat(controllers.creations()).extracting(CreateTopicRequest::chosenAtIndex).containsExactly(first, first + 1,
        first + 2);
    assertThat(controllers.creations()).extracting(CreateTopicRequest::topicId).doesNotHaveDuplicates();
  }

  @Test
  void aStaleIdWithoutNewerMetadataIsHandedOn() {
    controllers.creation(request -> {
      throw new OttlaException(ErrorCode.STALE_TOPIC_ID, "choose another");
    });
    assertThat(failure()).isEqualTo(ErrorCode.STALE_TOPIC_ID);
  }

  @Test
  void anUnknownOutcomeIsKnownWhenTheTopicIsThere() {
    controllers.creation(request -> {
      topic(Objects.requireNonNull(request.topicId()), request.name());
      throw new OttlaException(ErrorCode.INDETERMINATE, "lost");
    });
    CreateTopicResponse response = gateway.administer(ORDERS);
    assertThat(response.topicId()).isEqualTo(controllers.creations().getFirst().topicId());
    assertThat(response.replicationFactor()).isEqualTo(1);
  }

  @Test
  void anotherTopicOfThatNameProvesNothing() {
    controllers.creation(request -> {
      topic(new UUID(9, 9), request.name());
      throw new OttlaException(ErrorCode.INDETERMINATE, "lost");
    });
    assertThat(failure()).isEqualTo(ErrorCode.INDETERMINATE);
  }

  @Test
  void refusalsAreHandedOn() {
    controllers.creation(request -> {
      throw new OttlaException(ErrorCode.TOPIC_EXISTS, "no");
    });
    assertThat(failure()).isEqualTo(ErrorCode.TOPIC_EXISTS);
    assertThat(controllers.creations()).hasSize(1);
  }

  @Test
  void itWaitsUntilThisBrokerSeesTheChange() {
    var alteration = new AlterTopicConfigsRequest("t", List.of(), false);
    var decommission = new DecommissionBrokerRequest(1, false);
    controllers.answer = request -> request instanceof AlterTopicConfigsRequest
        ? new AlterTopicConfigsResponse(11)
        : new DecommissionBrokerResponse(0, 12);
    gateway.administer(alteration);
    gateway.administer(decommission);
    assertThat(view.awaited()).contains(11L, 12L);
    assertThat(controllers.requests).isEqualTo(List.of(alteration, decommission));
  }

  @Test
  void electionsAreAskedForUntilThereAreNoMore() {
    Failure failure = new Failure("t", 9, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, "away");
    controllers.answer = _ -> controllers.requests.size() == 1
        ? new ElectLeadersResponse(List.of(new Elected("t", 0, 1, false)), List.of(), true, 3)
        : new ElectLeadersResponse(List.of(new Elected("t", 1, 2, false)), List.of(failure), false, 4);
    ElectLeadersResponse all = gateway
        .administer(new ElectLeadersRequest(ElectLeadersRequest.Type.PREFERRED, "t", null));
    assertThat(all.elected()).extracting(Elected::partition).containsExactly(0, 1);
    assertThat(all.failures()).containsExactly(failure);
    assertThat(all.more()).isFalse();
    assertThat(view.awaited()).containsExactly(4L);
  }

  @Test
  void movesThatDidNotFitAreSentAgainAndAnswersKeepTheirPlaces() {
    controllers.answer = request -> reassigned(request, 2);
    ReassignPartitionsResponse response = gateway.administer(new ReassignPartitionsRequest(List.of(
        new Target("t", 0, List.of(1)), new Target("gone", 1, List.of(1)), new Target("t", 2, List.of(1)),
        new Target("t", 3, List.of(1)), new Target("gone", 4, List.of(1)))));
    assertThat(response.answers()).extracting(PartitionResult::partition).containsExactly(0, 1, 2, 3, 4);
    assertThat(response.answers()).extracting(PartitionResult::error).containsExactly(null, ErrorCode.UNKNOWN_TOPIC,
        null, null,
        ErrorCode.UNKNOWN_TOPIC);
  }

  @Test
  void movesThatNeverFitAreHandedBack() {
    controllers.answer = request -> reassigned(request, 0);
    assertThat(gateway.administer(new ReassignPartitionsRequest(List.of(new Target("t", 0, List.of(1)))))
        .answers()).extracting(PartitionResult::error).containsExactly(ErrorCode.BUSY);
  }

  @Test
  void aGrowthOfUnknownOutcomeIsKnownWhenThePartitionsAreThere() {
    log.create("t", 3, 1, 2);
    controllers.refuse(ErrorCode.INDETERMINATE);
    gateway.administer(new CreatePartitionsRequest("t", 3, false));
    assertThat(failure(new CreatePartitionsRequest("t", 4, false))).isEqualTo(ErrorCode.INDETERMINATE);
    controllers.refuse(ErrorCode.INVALID_PARTITIONS);
    assertThat(failure(new CreatePartitionsRequest("t", 3, false))).as("a refusal stays one")
        .isEqualTo(ErrorCode.INVALID_PARTITIONS);
  }

  private ErrorCode failure() {
    return failure(ORDERS);
  }

  private ErrorCode failure(AdminRequest<?> request) {
    ErrorCode[] code = new ErrorCode[1];
    assertThatThrownBy(() -> gateway.administer(request)).isInstanceOfSatisfying(OttlaException.class,
        e -> code[0] = e.code());
    return code[0];
  }

  private static CreateTopicResponse created(CreateTopicRequest request) {
    return new CreateTopicResponse(request.topicId(), request.name(), 1, 1, 0);
  }

  private void topic(UUID id, String name) {
    log.add(new MetadataRecord.TopicRecord(id, name), new MetadataRecord.PartitionRecord(id, 0,
        PartitionState.created(List.of(1), List.of(1), List.of(PartitionState.UNASSIGNED_DIRECTORY))));
  }

  /** Topics called "gone" are unknown; of the others only so many fit one entry. */
  private static ReassignPartitionsResponse reassigned(AdminRequest<?> request, int fits) {
    List<PartitionResult> answers = new ArrayList<>();
    int taken = 0;
    for (Target target : ((ReassignPartitionsRequest) request).targets()) {
      ErrorCode error = target.topic().equals("gone") ? ErrorCode.UNKNOWN_TOPIC : taken++ < fits ? null
          : ErrorCode.BUSY;
      answers.add(new PartitionResult(target.topic(), target.partition(), error, null));
    }
    return new ReassignPartitionsResponse(answers, 1);
  }

  private static final class FakeControllers implements ControllerCalls {
    private final List<AdminRequest<?>> requests = new ArrayList<>();
    private Function<AdminRequest<?>, AdminResponse> answer = _ -> {
      throw new AssertionError("not asked for");
    };

    void creation(Function<CreateTopicRequest, CreateTopicResponse> creation) {
      answer = request -> creation.apply((CreateTopicRequest) request);
    }

    void refuse(ErrorCode code) {
      answer = _ -> {
        throw new OttlaException(code, "no");
      };
    }

    List<CreateTopicRequest> creations() {
      return requests.stream().map(CreateTopicRequest.class::cast).toList();
    }

    @Override
    @SuppressWarnings("unchecked") // each test answers what it asks for
    public <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients) {
      requests.add(request);
      return (R) answer.apply(request);
    }

    @Override
    public RegisterBrokerResponse register(RegisterBrokerRequest request) {
      throw new AssertionError("not asked for");
    }

    @Override
    public HeartbeatResponse heartbeat(HeartbeatRequest request) {
      throw new AssertionError("not asked for");
    }

    @Override
    public AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request) {
      throw new AssertionError("not asked for");
    }

    @Override
    public AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request) {
      throw new AssertionError("not asked for");
    }
  }
}
