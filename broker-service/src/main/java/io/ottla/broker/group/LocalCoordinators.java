package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One request's access to the group coordinators on this broker. Kafka clients look up a group's coordinator and
 * connect to it, so nothing is forwarded. The methods block, and only the request's own thread may call them.
 */
public final class LocalCoordinators {
  private static final long CHECK_INTERVAL_MS = 250;
  private static final long LOAD_RETRY_MS = 50;

  private final BrokerView view;
  private final GroupGateway groups;
  private final AdminGateway admin;
  private final BooleanSupplier clientGone;
  /** How often the request may still wait for a coordinator that is starting, which spares the client a back-off. */
  private int loadRetries = 20;
  private boolean creationRequested;

  public LocalCoordinators(BrokerView view, GroupGateway groups, AdminGateway admin, BooleanSupplier clientGone) {
    this.view = view;
    this.groups = groups;
    this.admin = admin;
    this.clientGone = clientGone;
  }

  /** Returns the broker that coordinates a group, if there is one. The first lookup creates the offsets topic. */
  public Optional<BrokerRegistration> find(String group) {
    if (view.image().offsetsTopic().isEmpty() && !creationRequested) {
      creationRequested = true;
      admin.administer(new CreateOffsetsTopicRequest());
    }
    return view.image().broker(leader(group));
  }

  private int leader(String group) {
    return view.image().offsetsTopic()
        .map(topic -> topic.partitions().get(StatePartition.partitionOf(group, topic.partitions().size())).leader())
        .orElse(PartitionState.NO_LEADER);
  }

  /** Returns whether this broker's metadata contains the partition. */
  public boolean exists(TopicPartition partition) {
    return view.image().topic(partition.topic()).flatMap(topic -> topic.partition(partition.partition())).isPresent();
  }

  /** Checks that every broker can read the records that are stored for Kafka members. */
  public void requireMetadataLevel() {
    int level = view.image().level();
    if (level < MetadataLevel.KAFKA_PROTOCOL) {
      throw ErrorCode.UNSUPPORTED_LEVEL.exception("Kafka clients can join groups only at " + MetadataLevel.FEATURE + " "
          + MetadataLevel.KAFKA_PROTOCOL + ", but the cluster has " + level
          + ". To raise the level, run: ottla features upgrade.");
    }
  }

  /**
   * Executes an operation, and waits until its result is committed or the client has disconnected.
   *
   * @throws OttlaException NOT_COORDINATOR if this broker does not coordinate the group
   */
  public <A> A call(GroupCall.Local<A> call) {
    return call(call, () -> leader(call.group()) == view.brokerId());
  }

  /** Verifies a transaction and stages its offsets. It waits and fails like {@link #call(GroupCall.Local)}. */
  public Map<TopicPartition, ErrorCode> stage(GroupCall.StageKafkaOffsets call) {
    return call(call, () -> leader(call.group()) == view.brokerId());
  }

  /** Returns the groups that this broker coordinates. */
  public List<GroupDescription.Summary> list() {
    List<PartitionState> partitions = view.image().offsetsTopic().map(TopicImage::partitions).orElse(List.of());
    List<Integer> led = IntStream.range(0, partitions.size())
        .filter(number -> partitions.get(number).leader() == view.brokerId()).boxed().toList();
    return led.isEmpty() ? List.of() : call(new GroupCall.ListGroups(led), () -> true);
  }

  private <A> A call(GroupCall<A> call, BooleanSupplier isLeader) {
    while (true) {
      try {
        return await(groups.begin(call));
      } catch (OttlaException e) {
        boolean isStarting =
            e.code() == ErrorCode.NOT_COORDINATOR || e.code() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        if (!isStarting || loadRetries == 0 || !isLeader.getAsBoolean()) {
          throw e;
        }
      }
      loadRetries--;
      Futures.sleep(LOAD_RETRY_MS);
      requireClient();
    }
  }

  private <A> A await(CompletableFuture<A> response) {
    try {
      while (!Futures.await(response, CHECK_INTERVAL_MS)) {
        requireClient();
      }
      return Futures.result(response);
    } finally {
      response.cancel(false); // lets the coordinator drop an operation that is still waiting
    }
  }

  /** Fails if the client has disconnected. It may have sent a newer request, which this one must not overwrite. */
  public void requireClient() {
    if (clientGone.getAsBoolean()) {
      throw ErrorCode.INDETERMINATE.exception("The client closed the connection before the response was sent.");
    }
  }
}
