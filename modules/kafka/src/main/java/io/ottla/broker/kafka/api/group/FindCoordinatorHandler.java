package io.ottla.broker.kafka.api.group;

import io.ottla.broker.group.AuthorizedKafkaGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaNodes;
import io.ottla.broker.transaction.AuthorizedKafkaTransactions;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/** Serves FindCoordinator with the coordinator's address on the listener that received the request. */
final class FindCoordinatorHandler {
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final byte SHARE = 2;
  private static final long ENTRY_BYTES = 300;

  private final GroupFacade groupFacade;
  private final TransactionFacade transactionFacade;

  FindCoordinatorHandler(GroupFacade groupFacade, TransactionFacade transactionFacade) {
    this.groupFacade = groupFacade;
    this.transactionFacade = transactionFacade;
  }

  FindCoordinatorResponse find(KafkaCall call, FindCoordinatorRequest request) {
    FindCoordinatorRequestData data = request.data();
    Function<String, Coordinator> lookup = lookup(call, data.keyType());
    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
    if (call.version() >= FindCoordinatorRequest.MIN_BATCHED_VERSION) {
      call.memory().add(ENTRY_BYTES * data.coordinatorKeys().size());
      data.coordinatorKeys().forEach(key -> response.coordinators().add(lookup.apply(key)));
    } else {
      Coordinator found = lookup.apply(data.key());
      response.setErrorCode(found.errorCode()).setErrorMessage(found.errorMessage()).setNodeId(found.nodeId())
          .setHost(found.host()).setPort(found.port());
    }
    return new FindCoordinatorResponse(response);
  }

  private Function<String, Coordinator> lookup(KafkaCall call, byte type) {
    return switch (type) {
      case GROUP -> {
        AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
        yield group -> findGroup(call, groups, group);
      }
      case TRANSACTION -> {
        AuthorizedKafkaTransactions transactions = transactionFacade.forKafkaClient(call.context());
        yield id -> findTransaction(call, transactions, id);
      }
      case SHARE -> key -> failure(key, Errors.UNSUPPORTED_VERSION,
          "Share coordinators are not supported, because only Kafka's brokers use them. "
              + "Look up a share group as a group.");
      default -> key -> failure(key, Errors.INVALID_REQUEST, "The coordinator type " + type + " is unknown.");
    };
  }

  private static Coordinator findGroup(KafkaCall call, AuthorizedKafkaGroups groups, String group) {
    try {
      return found(call, "group", group, groups.coordinator(group));
    } catch (OttlaException e) {
      boolean denied = e.code() == ErrorCode.NOT_AUTHORIZED;
      return failure(group, denied ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.COORDINATOR_NOT_AVAILABLE,
          GroupAdminHandlers.message(e));
    }
  }

  private static Coordinator findTransaction(KafkaCall call, AuthorizedKafkaTransactions transactions, String id) {
    try {
      return found(call, "transactional id", id, transactions.coordinator(id));
    } catch (OttlaException e) {
      Errors error = e.code() == ErrorCode.NOT_AUTHORIZED ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
          : Errors.COORDINATOR_NOT_AVAILABLE;
      return failure(id, error, GroupAdminHandlers.message(e));
    }
  }

  private static Coordinator found(KafkaCall call, String kind, String key, Optional<BrokerRegistration> coordinator) {
    String listener = call.context().listener();
    return coordinator.flatMap(broker -> KafkaNodes.of(broker, listener))
        .map(node -> new Coordinator().setKey(key).setNodeId(node.id()).setHost(node.host()).setPort(node.port())
            .setErrorMessage(null))
        .orElseGet(() -> failure(key, Errors.COORDINATOR_NOT_AVAILABLE,
            "The " + kind + " has no coordinator on listener " + listener + " at the moment. Retry the request."));
  }

  private static Coordinator failure(String key, Errors error, String message) {
    return new Coordinator().setKey(key).setNodeId(-1).setHost("").setPort(-1).setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
