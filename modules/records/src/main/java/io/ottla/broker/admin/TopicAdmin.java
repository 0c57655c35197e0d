package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicKeys;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.admin.ReassignPartitionsResponse.PartitionResult;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on topics and their partitions: metadata, creation, deletion, reassignment and leader election. */
public final class TopicAdmin {
  private final AuthorizedAdmin cluster;
  /** Whether a deletion of this request has already waited for the latest metadata. */
  private volatile boolean caughtUp;

  public TopicAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns the topics that the caller may describe, sorted by name. */
  public List<TopicImage> list() {
    return cluster.visibleImage().topics();
  }

  public Optional<TopicImage> find(String topic) {
    cluster.requireOnTopic(AclOperation.DESCRIBE, topic);
    return cluster.image().topic(topic);
  }

  public TopicImage describe(String topic) {
    return cluster.topic(topic);
  }

  public PartitionState describe(String topic, int partition) {
    return partition(describe(topic), partition);
  }

  private static PartitionState partition(TopicImage topic, int partition) {
    return topic.partition(partition)
        .orElseThrow(() -> ErrorCode.UNKNOWN_PARTITION.exception("Partition " + partition + " not found."));
  }

  /** Returns whether the stored keys of a topic are text. Needs no ACL. */
  public boolean hasTextKeys(String topic) {
    return TopicKeys.areText(cluster.image(), topic);
  }

  /** Returns the cluster's metadata level. Needs no ACL. */
  public int metadataLevel() {
    return cluster.image().level();
  }

  public boolean isInternal(TopicImage topic) {
    return cluster.image().isInternal(topic);
  }

  public CreateTopicResponse create(CreateTopicRequest request) {
    return cluster.administer(request);
  }

  /**
   * Creates a topic unless it exists as the request specifies it. An existing topic is never changed.
   *
   * @return the new topic, or empty if the topic exists
   * @throws OttlaException TOPIC_EXISTS if the topic has another value for something that the request specifies
   */
  public Optional<CreateTopicResponse> createIfAbsent(CreateTopicRequest request) {
    if (find(request.name()).isEmpty()) {
      try {
        return Optional.of(create(request));
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.TOPIC_EXISTS) {
          throw e;
        }
      }
    }
    cluster.requireLatest(); // another broker may just have created, changed or deleted the topic
    TopicImage topic = find(request.name()).orElseThrow(() -> ErrorCode.CONTROLLER_NOT_AVAILABLE
        .exception("Topic " + request.name() + " was deleted during the request. Retry the request."));
    if (!request.configs().isEmpty()) {
      cluster.requireOnTopic(AclOperation.DESCRIBE_CONFIGS, topic.name());
    }
    TopicDifference.first(request, topic, cluster.image().effectiveTopicConfigs(topic.id())).ifPresent(difference -> {
      throw ErrorCode.TOPIC_EXISTS.exception("Topic " + topic.name() + " already exists " + difference + ". To change "
          + "it, use the routes under /v3/clusters/-/topics/" + topic.name() + ".");
    });
    return Optional.empty();
  }

  /** Deletes a topic and returns its id. */
  public UUID delete(String topic) {
    return delete(topic, null);
  }

  /** Deletes a topic and returns its id. Fails with UNKNOWN_TOPIC_ID if {@code expectedId} is another id. */
  public UUID delete(String topic, @Nullable UUID expectedId) {
    cluster.requireOnTopic(AclOperation.DESCRIBE, topic);
    return cluster.administer(new DeleteTopicRequest(topic, expectedId)).topicId();
  }

  /** Deletes the topic with this id, but never a later topic of the same name. Returns the topic's name. */
  public String delete(UUID id) {
    if (!caughtUp && cluster.image().topic(id).isEmpty()) {
      cluster.requireLatest();
      caughtUp = true;
    }
    String name = cluster.topic(id).name();
    cluster.administer(new DeleteTopicRequest(name, id));
    return name;
  }

  /** Increases the number of partitions to {@code total}. */
  public void addPartitions(String topic, int total) {
    describe(topic);
    addPartitions(topic, total, null, false);
  }

  /** @param assignments the replicas of each new partition, or null to let the controller place them */
  public void addPartitions(String topic, int total, @Nullable List<List<Integer>> assignments, boolean validateOnly) {
    cluster.administer(new CreatePartitionsRequest(topic, total, validateOnly, assignments));
  }

  /** Lets the controller add replicas in the background, unless all partitions have this many. */
  public void raiseReplicationFactor(String topic, int factor) {
    if (describe(topic).partitions().stream().anyMatch(state -> state.target().size() != factor)) {
      cluster.administer(new RaiseReplicationFactorRequest(topic, factor));
    }
  }

  /** Returns the reassignments in progress in all topics that the caller may describe. */
  public List<Reassignment> reassignments() {
    return list().stream().flatMap(this::reassignments).toList();
  }

  /** Returns the reassignments in progress in all topics. As in Kafka, this needs only DESCRIBE on the cluster. */
  public List<Reassignment> reassignmentsOfCluster() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    return cluster.image().topics().stream().flatMap(this::reassignments).toList();
  }

  public List<Reassignment> reassignments(String topic) {
    return reassignments(describe(topic)).toList();
  }

  private Stream<Reassignment> reassignments(TopicImage topic) {
    return IntStream.range(0, topic.shares().reassigning() > 0 ? topic.partitions().size() : 0)
        .filter(number -> partition(topic, number).reassigning()).mapToObj(number -> reassignment(topic, number));
  }

  /** Returns the progress of a partition's reassignment, which may be complete. */
  public Reassignment reassignment(String topic, int partition) {
    return reassignment(describe(topic), partition);
  }

  private Reassignment reassignment(TopicImage topic, int partition) {
    PartitionState state = partition(topic, partition);
    ReassignmentStatus status = state.reassigning() ? ReassignmentStatus.of(cluster.image(), topic, state)
        : new ReassignmentStatus(false, "Complete.");
    return new Reassignment(topic.name(), topic.id(), partition, state, status.text(), status.blocked());
  }

  /** The progress of a partition's reassignment. {@code status} describes what the reassignment is waiting for. */
  public record Reassignment(String topic, UUID topicId, int partition, PartitionState state, String status,
      boolean blocked) {}

  /** Starts or cancels reassignments. Each one succeeds or fails independently. */
  public List<PartitionResult> reassign(List<Target> targets) {
    return cluster.administer(new ReassignPartitionsRequest(targets)).answers();
  }

  /** Starts the reassignment of one partition, or cancels it if {@code replicas} is null. */
  public void reassign(String topic, int partition, @Nullable List<Integer> replicas) {
    describe(topic, partition);
    PartitionResult result = reassign(List.of(new Target(topic, partition, replicas))).getFirst();
    ErrorCode error = result.error();
    if (error != null) {
      throw new OttlaException(error, Objects.requireNonNullElse(result.message(), error.name()));
    }
  }

  /** Elects leaders in one topic, or in all topics if {@code topic} is null. The response lists the failures. */
  public ElectLeadersResponse elect(ElectLeadersRequest.Type type, @Nullable String topic, boolean force) {
    if (topic != null) {
      describe(topic);
    }
    return cluster.administer(new ElectLeadersRequest(type, topic, null, force, false));
  }

  /** Elects the leader of one partition, and throws if that fails. */
  public ElectLeadersResponse elect(ElectLeadersRequest.Type type, String topic, int partition, boolean force) {
    describe(topic, partition);
    ElectLeadersResponse response = cluster.administer(new ElectLeadersRequest(type, topic, partition, force, false));
    if (!response.failures().isEmpty()) {
      ElectLeadersResponse.Failure failure = response.failures().getFirst();
      throw new OttlaException(failure.code(), failure.message());
    }
    return response;
  }

  /** Compares the logs of a topic's partitions without a leader, as an unclean election would. */
  public ElectLeadersResponse compareLogs(String topic) {
    describe(topic);
    return cluster.query(new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, topic, null, false, true));
  }
}
