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
 * Tests how a broker forwards admin requests to the controllers. The broker chooses the id of a new topic, splits large
 * changes into several requests, and reports an outcome that it cannot determine as unknown.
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
  void everyCreationHasAUniqueIdAndTheMetadataIndexAtWhichItWasChosen() {
    controllers.creation(ControllerAdminGatewayTest::created);
    gateway.administer(ORDERS);
    gateway.administer(ORDERS);
    assertThat(controllers.creations()).extracting(CreateTopicRequest::topicId).doesNotContainNull()
        .doesNotHaveDuplicates();
    assertThat(controllers.creations()).extracting(CreateTopicRequest::chosenAtIndex).containsOnly(log.end());
  }

  @Test
  void aBatchMayBeSentAgainAsSingleRequestsOnlyIfItWasRejected() {
    List<AdminRequest<?>> batch = List.of(ORDERS, ORDERS);
    controllers.creation(ControllerAdminGatewayTest::created);
    assertThat(gateway.commitAll(batch).orElseThrow()).hasSize(2);
    assertThat(controllers.creations()).extracting(CreateTopicRequest::topicId).doesNotContainNull()
        .doesNotHaveDuplicates();
    controllers.reject(ErrorCode.INVALID_CONFIG);
    assertThat(gateway.commitAll(batch)).isEmpty();
    for (ErrorCode code : List.of(ErrorCode.INDETERMINATE, ErrorCode.CONTROLLER_NOT_AVAILABLE)) {
      controllers.reject(code);
      assertThatThrownBy(() -> gateway.commitAll(batch)).isInstanceOfSatisfying(OttlaException.class,
          e -> assertThat(e.code()).isEqualTo(code));
    }
  }

  @Test
  void aValidateOnlyRequestHasNoId() {
    controllers.creation(ControllerAdminGatewayTest::created);
    gateway.administer(new CreateTopicRequest("orders", 1, 1, null, Map.of(), true));
    assertThat(controllers.creations().getFirst().topicId()).isNull();
  }

  /** M2: the rejected request had no effect, so the broker can retry with a new id chosen from newer metadata. */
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
  void aStaleIdErrorIsReturnedIfThereIsNoNewerMetadata() {
    controllers.creation(request -> {
      throw new OttlaException(ErrorCode.STALE_TOPIC_ID, "choose another");
    });
    assertThat(failure()).isEqualTo(ErrorCode.STALE_TOPIC_ID);
  }

  @Test
  void aCreationWithAnUnknownOutcomeSucceedsIfTheTopicExists() {
    controllers.creation(request -> {
      topic(Objects.requireNonNull(request.topicId()), request.name());
      throw new OttlaException(ErrorCode.INDETERMINATE, "lost");
    });
    CreateTopicResponse response = gateway.administer(ORDERS);
    assertThat(response.topicId()).isEqualTo(controllers.creations().getFirst().topicId());
    assertThat(response.replicationFactor()).isEqualTo(1);
  }

  @Test
  void anotherTopicWithTheSameNameLeavesTheOutcomeUnknown() {
    controllers.creation(request -> {
      topic(new UUID(9, 9), request.name());
      throw new OttlaException(ErrorCode.INDETERMINATE, "lost");
    });
    assertThat(failure()).isEqualTo(ErrorCode.INDETERMINATE);
  }

  @Test
  void aRejectionIsReturnedWithoutARetry() {
    controllers.creation(request -> {
      throw new OttlaException(ErrorCode.TOPIC_EXISTS, "no");
    });
    assertThat(failure()).isEqualTo(ErrorCode.TOPIC_EXISTS);
    assertThat(controllers.creations()).hasSize(1);
  }

  @Test
  void aRequestWaitsUntilThisBrokerHasAppliedTheChange() {
    var alteration = new AlterTopicConfigsRequest("t", List.of(), false);
    var decommission = new DecommissionBrokerRequest(1, false);
    controllers.handler = request -> request instanceof AlterTopicConfigsRequest
        ? new AlterTopicConfigsResponse(11)
        : new DecommissionBrokerResponse(0, 12);
    gateway.administer(alteration);
    gateway.administer(decommission);
    assertThat(view.awaited()).contains(11L, 12L);
    assertThat(controllers.requests).isEqualTo(List.of(alteration, decommission));
  }

  @Test
  void electionsAreRequestedUntilNoneRemain() {
    Failure failure = new Failure("t", 9, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, "away");
    controllers.handler = _ -> controllers.requests.size() == 1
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
  void reassignmentsThatDidNotFitAreRetriedAndResultsKeepTheirOrder() {
    controllers.handler = request -> reassigned(request, 2);
    ReassignPartitionsResponse response = gateway.administer(new ReassignPartitionsRequest(List.of(
        new Target("t", 0, List.of(1)), new Target("gone", 1, List.of(1)), new Target("t", 2, List.of(1)),
        new Target("t", 3, List.of(1)), new Target("gone", 4, List.of(1)))));
    assertThat(response.answers()).extracting(PartitionResult::partition).containsExactly(0, 1, 2, 3, 4);
    assertThat(response.answers()).extracting(PartitionResult::error).containsExactly(null, ErrorCode.UNKNOWN_TOPIC,
        null, null,
        ErrorCode.UNKNOWN_TOPIC);
  }

  @Test
  void reassignmentsThatNeverFitFailAsBusy() {
    controllers.handler = request -> reassigned(request, 0);
    assertThat(gateway.administer(new ReassignPartitionsRequest(List.of(new Target("t", 0, List.of(1)))))
        .answers()).extracting(PartitionResult::error).containsExactly(ErrorCode.BUSY);
  }

  @Test
  void addingPartitionsWithAnUnknownOutcomeSucceedsIfThePartitionsExist() {
    log.create("t", 3, 1, 2);
    controllers.reject(ErrorCode.INDETERMINATE);
    gateway.administer(new CreatePartitionsRequest("t", 3, false));
    assertThat(failure(new CreatePartitionsRequest("t", 4, false))).isEqualTo(ErrorCode.INDETERMINATE);
    controllers.reject(ErrorCode.INVALID_PARTITIONS);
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

  /** Rejects the topic "gone" as unknown. Only {@code fits} of the other targets fit into one log entry. */
  private static ReassignPartitionsResponse reassigned(AdminRequest<?> request, int fits) {
    List<PartitionResult> results = new ArrayList<>();
    int taken = 0;
    for (Target target : ((ReassignPartitionsRequest) request).targets()) {
      ErrorCode error = target.topic().equals("gone") ? ErrorCode.UNKNOWN_TOPIC : taken++ < fits ? null
          : ErrorCode.BUSY;
      results.add(new PartitionResult(target.topic(), target.partition(), error, null));
    }
    return new ReassignPartitionsResponse(results, 1);
  }

  private static final class FakeControllers implements ControllerCalls {
    private final List<AdminRequest<?>> requests = new ArrayList<>();
    private Function<AdminRequest<?>, AdminResponse> handler = _ -> {
      throw new AssertionError("not asked for");
    };

    void creation(Function<CreateTopicRequest, CreateTopicResponse> creation) {
      handler = request -> creation.apply((CreateTopicRequest) request);
    }

    void reject(ErrorCode code) {
      handler = _ -> {
        throw new OttlaException(code, "no");
      };
    }

    List<CreateTopicRequest> creations() {
      return requests.stream().map(CreateTopicRequest.class::cast).toList();
    }

    @Override
    @SuppressWarnings("unchecked") // each test supplies the response type of its request
    public <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients) {
      requests.add(request);
      return (R) handler.apply(request);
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
    public List<AdminResponse> administerAll(List<AdminRequest<?>> all, @Nullable List<Caller> clients) {
      return all.stream().<AdminResponse>map(one -> administer(one, clients)).toList();
    }

    @Override
    public AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request) {
      throw new AssertionError("not asked for");
    }
  }
}
