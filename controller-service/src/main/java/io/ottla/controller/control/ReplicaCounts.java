package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.ReplicaLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts each broker's replicas during one request, and rejects new replicas beyond its {@link ReplicaLimit}. */
final class ReplicaCounts {
  private final MetadataImage image;
  private final Map<Integer, Integer> hosted = new HashMap<>();

  ReplicaCounts(MetadataImage image) {
    this.image = image;
    image.topics()
        .forEach(
            topic -> topic.shares().forEach((broker, share) -> hosted.merge(broker, share.replicas(), Integer::sum)));
  }

  /**
   * Adds new replicas to the per-broker counts, either all of them or none.
   *
   * @param assignments for each partition, the brokers that get a new replica
   * @throws OttlaException with {@code code} if a broker would exceed its {@link ReplicaLimit}
   */
  void add(List<List<Integer>> assignments, ErrorCode code) {
    Map<Integer, Integer> added = new TreeMap<>();
    assignments.forEach(brokers -> brokers.forEach(broker -> added.merge(broker, 1, Integer::sum)));
    added.forEach((broker, count) -> {
      int limit = image.broker(broker).map(known -> ReplicaLimit.of(known.features())).orElse(Integer.MAX_VALUE);
      int before = hosted.getOrDefault(broker, 0);
      if ((long) before + count > limit) {
        throw new OttlaException(code, "Broker " + broker + " hosts " + before + " replicas and cannot take " + count
            + " more: its heap allows " + limit
            + ". Use fewer partitions, delete topics, add brokers, or give the brokers a larger heap.");
      }
    });
    added.forEach((broker, count) -> hosted.merge(broker, count, Integer::sum));
  }
}
