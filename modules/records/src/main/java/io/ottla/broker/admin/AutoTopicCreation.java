package io.ottla.broker.admin;

import io.ottla.broker.admission.SharedPermits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.Map;
import java.util.Set;

/**
 * Creates a topic on first use if {@code auto.create.topics.enable} is set, like Kafka's
 * {@code AutoTopicCreationManager}. The creation is an ordinary admin request of the client, so it is authorized and
 * audited. Thread-safe; callers block.
 */
public final class AutoTopicCreation {
  private static final int MAX_CONCURRENT = 4;
  private static final long MAX_WAIT_MS = 5_000;
  /** Kafka's internal topics. A tool that looks for one of them must not create an ordinary topic of that name. */
  private static final Set<String> RESERVED =
      Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

  private final SharedPermits permits = new SharedPermits(MAX_CONCURRENT);

  /** Returns whether a missing topic of this name is created on first use. */
  public boolean appliesTo(MetadataImage image, String topic) {
    return image.clusterConfig(ClusterConfigs.AUTO_CREATE_TOPICS).map(Boolean::parseBoolean).orElse(false)
        && TopicName.problem(topic).isEmpty() && !RESERVED.contains(topic);
  }

  /**
   * Creates the topic with the cluster's defaults, unless another client creates it first.
   *
   * @throws OttlaException NOT_AUTHORIZED, the controller's rejection, or LEADER_NOT_AVAILABLE if a retry can succeed
   */
  public TopicImage create(AuthorizedAdmin cluster, String topic) {
    CreateTopicRequest request = new CreateTopicRequest(topic, null, null, null, Map.of(), false);
    cluster.require(request);
    if (permits.tryAcquire(cluster.caller(), MAX_WAIT_MS)) {
      try {
        createIfAbsent(cluster, request);
      } finally {
        permits.release(cluster.caller());
      }
    }
    return cluster.image().topic(topic).orElseThrow(() -> ErrorCode.LEADER_NOT_AVAILABLE
        .exception("Topic " + topic + " could not be created in time. Retry the request."));
  }

  private static void createIfAbsent(AuthorizedAdmin cluster, CreateTopicRequest request) {
    try {
      if (cluster.image().topic(request.name()).isEmpty()) {
        cluster.administer(request);
      }
    } catch (OttlaException e) {
      // An unknown outcome concerns only the topic. The request that needs the topic has had no effect.
      if (e.code() == ErrorCode.TOPIC_EXISTS) {
        cluster.catchUp();
      } else if (e.code().outcome() == Outcome.REFUSED && !e.code().retriable()) {
        throw e;
      }
    }
  }
}
