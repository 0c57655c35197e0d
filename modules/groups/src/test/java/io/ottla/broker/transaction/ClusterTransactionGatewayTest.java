package io.ottla.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterTransactionGatewayTest {
  private static final Producer PRODUCER = new Producer(2, (short) 0);
  private static final TransactionCall<Boolean> COMMIT = new TransactionCall.EndWrite("id", PRODUCER, "", false);

  /** The failures of the next attempts. Any later attempt succeeds. */
  private final Deque<ErrorCode> failures = new ArrayDeque<>();
  private int attempts;
  /** Whether the coordinator never responds, while each reading of the clock takes two seconds. */
  private boolean silent;
  private long nowMs;
  private final TransactionCalls coordinator = new TransactionCalls() {
    @Override
    @SuppressWarnings("unchecked")
    public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
      attempts++;
      if (silent) {
        return new CompletableFuture<>();
      }
      return failures.isEmpty() ? CompletableFuture.completedFuture((A) Boolean.TRUE)
          : CompletableFuture.failedFuture(failures.remove().exception("injected"));
    }
  };
  private final TransactionGateway gateway =
      new ClusterTransactionGateway(new FixedView(1, 1, image()), coordinator, _ -> coordinator,
          new AdminGateway() {
            @Override
            public <R extends AdminResponse> R administer(AdminRequest<R> request) {
              throw new AssertionError("the topic exists");
            }
          }, () -> nowMs += silent ? 2_000 : 0, Runnable::run);

  private static MetadataImage image() {
    UUID id = new UUID(0, 1);
    return MetadataDelta.of(MetadataImage.EMPTY, 1, 1, List.of(
        new MetadataRecord.RegisterBroker(1, id, List.of(id), List.of(new Endpoint(Endpoint.CLIENT, "broker-1", 8081)),
            null, new TreeMap<>()),
        MetadataRecord.BrokerChange.unfence(1, 1),
        new MetadataRecord.TopicRecord(id, InternalTopic.TRANSACTIONS.usualName()),
        new MetadataRecord.PartitionRecord(id, 0, PartitionState.created(List.of(1), List.of(1), List.of(id))),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.TRANSACTIONS.idSetting(), id.toString())))
        .image();
  }

  private void assertFails(ErrorCode expected, TransactionCall<?> call, ErrorCode... responses) {
    failures.addAll(List.of(responses));
    assertThatThrownBy(() -> gateway.call(call)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(expected));
    assertThat(attempts).isEqualTo(responses.length);
  }

  @Test
  void theEndOfAWriteOutlastsAnOverloadAndAFailover() {
    failures.addAll(List.of(ErrorCode.BUSY, ErrorCode.INDETERMINATE, ErrorCode.NOT_COORDINATOR));
    assertThat(gateway.call(COMMIT)).isTrue();
  }

  @Test
  void aCoordinatorThatKnowsTheTransactionResolvesAnUnknownOutcome() {
    assertFails(ErrorCode.PRODUCER_FENCED, COMMIT, ErrorCode.INDETERMINATE, ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aCoordinatorThatHasForgottenTheTransactionLeavesTheOutcomeUnknown() {
    assertFails(ErrorCode.INDETERMINATE, COMMIT, ErrorCode.INDETERMINATE, ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void anOperatorsAbortIsNotRepeatedAfterAnUnknownOutcome() {
    assertFails(ErrorCode.INDETERMINATE, new TransactionCall.Abort("id"), ErrorCode.NOT_COORDINATOR,
        ErrorCode.INDETERMINATE);
  }

  @Test
  void anOperatorsAbortIsNotRepeatedAfterATimeout() {
    silent = true;
    assertThatThrownBy(() -> gateway.call(new TransactionCall.Abort("id"))).hasMessageContaining("did not respond");
    assertThat(attempts).isEqualTo(1);
  }

  @Test
  void aListingOutlastsAFailoverButNotAnOverload() {
    failures.addAll(List.of(ErrorCode.INDETERMINATE, ErrorCode.NOT_COORDINATOR, ErrorCode.BUSY));
    assertThatThrownBy(() -> gateway.list(true)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(attempts).isEqualTo(3);
  }

  @Test
  void aRequestIsDroppedIfItsClientDisconnectsWhileTheCoordinatorLoads() {
    failures.add(ErrorCode.NOT_COORDINATOR);
    assertThatThrownBy(() -> gateway.callLocal(new TransactionCall.End("id", PRODUCER, true, false), () -> {
      if (attempts > 0) {
        throw ErrorCode.INDETERMINATE.exception("disconnected");
      }
    })).hasMessage("disconnected");
    assertThat(attempts).isEqualTo(1);
  }
}
