package io.ottla.controller.http.inbound;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.controller.control.AlterPartitionCommand;
import io.ottla.controller.control.HeartbeatCommand;
import io.ottla.controller.control.RegisterBrokerCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts wire requests to controller commands, and command results to wire responses. A request with a missing field
 * is rejected with INVALID_REQUEST.
 */
final class Commands {
  private Commands() {
  }

  static RegisterBrokerCommand register(RegisterBrokerRequest request) {
    List<Endpoint> endpoints = present(request.endpoints(), "endpoints").stream()
        .map(endpoint -> new Endpoint(present(endpoint.name(), "endpoint name"),
            present(endpoint.host(), "endpoint host"), endpoint.port()))
        .toList();
    SortedMap<String, FeatureRange> features = new TreeMap<>();
    if (request.features() != null) {
      features.putAll(request.features());
    }
    return new RegisterBrokerCommand(request.clusterId(), id(request.brokerId()),
        present(request.incarnationId(), "incarnationId"), present(request.directoryIds(), "directoryIds"), endpoints,
        request.rack(), features, request.previousBrokerEpoch(),
        present(request.restartClass(), "restartClass"), present(request.durability(), "durability"),
        request.topicIds() == null ? List.of() : present(request.topicIds(), "topicIds"));
  }

  static HeartbeatCommand heartbeat(HeartbeatRequest request, boolean addressVerified) {
    return new HeartbeatCommand(id(request.brokerId()), request.brokerEpoch(), request.appliedMetadataIndex(),
        request.wantFence(), request.wantShutdown(), orEmpty(request.offlineDirectoryIds()),
        orEmpty(request.lostReplicas()).stream()
            .map(lost -> new HeartbeatCommand.Lost(partition(lost.topicId(), lost.partition()), lost.leaderEpoch(),
                lost.partitionEpoch()))
            .toList(),
        orEmpty(request.replicaDirectories()).stream()
            .map(one -> new HeartbeatCommand.Location(partition(one.topicId(), one.partition()),
                present(one.directoryId(), "directoryId")))
            .toList(),
        request.clockMs(), request.latency(), addressVerified,
        Objects.requireNonNullElse(request.fullDirectories(), Map.of()));
  }

  /** Treats an omitted list as empty. */
  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  static AlterPartitionCommand alter(AlterPartitionsRequest request) {
    return new AlterPartitionCommand(id(request.brokerId()), request.brokerEpoch(),
        present(request.partitions(), "partitions").stream().map(Commands::proposal).toList());
  }

  private static AlterPartitionCommand.Proposal proposal(AlterPartitionsRequest.Item item) {
    return new AlterPartitionCommand.Proposal(partition(item.topicId(), item.partition()), item.leaderEpoch(),
        item.partitionEpoch(),
        present(item.newIsr(), "newIsr").stream()
            .map(member -> new AlterPartitionCommand.Member(member.brokerId(), member.brokerEpoch())).toList(),
        item.recovered() ? LeaderRecoveryState.RECOVERED : LeaderRecoveryState.RECOVERING);
  }

  static AlterPartitionsResponse altered(List<AlterPartitionCommand.ProposalResult> results) {
    return new AlterPartitionsResponse(results.stream()
        .map(result -> new AlterPartitionsResponse.Item(result.id().topicId(), result.id().partition(), result.error(),
            result.message(), result.leaderEpoch(), result.partitionEpoch(), result.metadataIndex()))
        .toList());
  }

  private static TopicIdPartition partition(@Nullable UUID topicId, int partition) {
    if (partition < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "partition " + partition + " is negative");
    }
    return new TopicIdPartition(present(topicId, "topicId"), partition);
  }

  private static int id(int brokerId) {
    if (brokerId < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "brokerId " + brokerId + " is negative");
    }
    return brokerId;
  }

  static <T> T present(@Nullable T value, String field) {
    if (value == null) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, field + " is missing");
    }
    return value;
  }
}
