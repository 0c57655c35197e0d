package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * One request's access to the group coordinators on this broker. Kafka clients look up a group's coordinator and
 * connect to it, so nothing is forwarded. The methods block, and only the request's own thread may call them.
 */
final class LocalCoordinators {
  private final BrokerView view;
  private final CoordinatorRouter<GroupGateway> router;
  private final Runnable check;
  private final MonotonicClock clock = MonotonicClock.system();
  /** The end of the request's wait for coordinators that are loading. All its operations share one wait. */
  private OptionalLong loadDeadlineMs = OptionalLong.empty();
  private boolean creationRequested;

  /** @param check runs while an operation waits, and aborts it by throwing */
  LocalCoordinators(BrokerView view, GroupGateway groups, AdminGateway admin, Runnable check) {
    this.view = view;
    this.router = new CoordinatorRouter<>(InternalTopic.OFFSETS, view, groups, _ -> {
      throw new IllegalStateException("the request of a Kafka client must not be forwarded");
    }, () -> admin.administer(new CreateOffsetsTopicRequest()), clock);
    this.check = check;
  }

  /** Returns the broker that coordinates a group, if there is one. The first lookup creates the offsets topic. */
  Optional<BrokerRegistration> find(String group) {
    if (!creationRequested) {
      creationRequested = true;
      router.createTopic();
    }
    return router.coordinator(group);
  }

  /** Returns whether this broker's metadata contains the partition. */
  boolean exists(TopicPartition partition) {
    return view.image().topic(partition.topic()).flatMap(topic -> topic.partition(partition.partition())).isPresent();
  }

  /**
   * Executes an operation, and waits until its result is committed or the client has disconnected.
   *
   * @throws OttlaException NOT_COORDINATOR if this broker does not coordinate the group
   */
  <A> A call(GroupCall.Local<A> call) {
    return call(call, () -> router.isLocal(call.group()));
  }

  /** Verifies a transaction and stages its offsets. It waits and fails like {@link #call(GroupCall.Local)}. */
  Map<TopicPartition, ErrorCode> stage(GroupCall.StageKafkaOffsets call) {
    return call(call, () -> router.isLocal(call.group()));
  }

  /** Returns the groups that this broker coordinates. */
  List<GroupDescription.Summary> list() {
    List<Integer> led = router.localPartitions();
    return led.isEmpty() ? List.of() : call(new GroupCall.ListGroups(led), () -> true);
  }

  /** Returns the share groups that this broker coordinates; see {@link AuthorizedShareGroups#list}. */
  List<ShareMessages.Listed> listShareGroups(boolean allQueues) {
    MetadataImage image = view.image();
    // Without the offsets topic no broker is a coordinator, so the active broker with the lowest id lists all queues.
    boolean listsAll = !router.hasTopic() && image.brokers().values().stream().filter(BrokerRegistration::active)
        .noneMatch(broker -> broker.brokerId() < view.brokerId());
    Map<String, ShareMessages.Listed> groups = new TreeMap<>();
    image.queues().values().stream().filter(queue -> allQueues ? queue.kind() == QueueKind.QUEUE : queue.ofShareGroup())
        .map(QueueDefinition::name).filter(name -> listsAll || router.isLocal(name))
        .forEach(name -> groups.put(name, new ShareMessages.Listed(name, false)));
    List<Integer> led = router.localPartitions();
    if (!led.isEmpty()) {
      call(new GroupCall.ListShareGroups(led), () -> true).forEach(one -> groups.put(one.group(), one));
    }
    return List.copyOf(groups.values());
  }

  private <A> A call(GroupCall<A> call, BooleanSupplier isLeader) {
    if (loadDeadlineMs.isEmpty()) {
      loadDeadlineMs = OptionalLong.of(clock.millis() + CoordinatorRouter.LOAD_WAIT_MS);
    }
    return router.callLocal(loadDeadlineMs.getAsLong() - clock.millis(), isLeader, check, groups -> groups.begin(call));
  }
}
