package io.ottla.broker.kafka.api.groups;

import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaNodes;
import io.ottla.broker.security.AuthorizedKafkaGroups;
import io.ottla.broker.security.ClientGateways;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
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

  private final ClientGateways gateways;

  FindCoordinatorHandler(ClientGateways gateways) {
    this.gateways = gateways;
  }

  FindCoordinatorResponse find(KafkaCall call, FindCoordinatorRequest request) {
    FindCoordinatorRequestData data = request.data();
    AuthorizedKafkaGroups groups = gateways.kafkaGroups(call.context());
    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
    if (call.version() >= FindCoordinatorRequest.MIN_BATCHED_VERSION) {
      call.memory().add(ENTRY_BYTES * data.coordinatorKeys().size());
      data.coordinatorKeys().forEach(key -> response.coordinators().add(find(call, groups, data.keyType(), key)));
    } else {
      Coordinator found = find(call, groups, data.keyType(), data.key());
      response.setErrorCode(found.errorCode()).setErrorMessage(found.errorMessage()).setNodeId(found.nodeId())
          .setHost(found.host()).setPort(found.port());
    }
    return new FindCoordinatorResponse(response);
  }

  private static Coordinator find(KafkaCall call, AuthorizedKafkaGroups groups, byte type, String key) {
    return switch (type) {
      case GROUP -> findGroup(groups, key, call.context().listener());
      // librdkafka sends version 2 at most, and retries every error but an authorization failure. Newer Java clients
      // would show that error without its message.
      case TRANSACTION -> failure(key,
          call.version() <= 2 ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : Errors.UNSUPPORTED_VERSION,
          "Transactions are not supported by Ottla. Remove transactional.id from the producer's configuration.");
      case SHARE -> failure(key, Errors.UNSUPPORTED_VERSION,
          "Share groups are not supported by Ottla. Use a consumer group.");
      default -> failure(key, Errors.INVALID_REQUEST, "The coordinator type " + type + " is unknown.");
    };
  }

  private static Coordinator findGroup(AuthorizedKafkaGroups groups, String group, String listener) {
    try {
      return groups.coordinator(group).flatMap(broker -> KafkaNodes.of(broker, listener))
          .map(node -> new Coordinator().setKey(group).setNodeId(node.id()).setHost(node.host()).setPort(node.port())
              .setErrorMessage(null))
          .orElseGet(() -> failure(group, Errors.COORDINATOR_NOT_AVAILABLE,
              "The group has no coordinator on listener " + listener + " at the moment. Retry the request."));
    } catch (OttlaException e) {
      boolean denied = e.code() == ErrorCode.NOT_AUTHORIZED;
      return failure(group, denied ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.COORDINATOR_NOT_AVAILABLE,
          GroupAdminHandlers.message(e));
    }
  }

  private static Coordinator failure(String key, Errors error, String message) {
    return new Coordinator().setKey(key).setNodeId(-1).setHost("").setPort(-1).setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
