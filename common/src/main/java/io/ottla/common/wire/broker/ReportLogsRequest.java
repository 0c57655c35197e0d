package io.ottla.common.wire.broker;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/brokers/logs}, with which a broker reports all its usable logs during a
 * quorum recovery, including those that the metadata does not assign to it. After BUSY, the broker retries.
 *
 * @param knownBrokers the ids of the brokers that this broker knew before the recovery, or has learned of since
 * @param uploadedTopics the topics that have manifests in the bucket although the metadata does not tier them, each
 *     with the generation of such a manifest; null unless the broker has checked the bucket
 */
public record ReportLogsRequest(String clusterId, int brokerId, long brokerEpoch, List<Log> logs,
    List<Integer> knownBrokers, @Nullable Map<UUID, Long> uploadedTopics) {
  public static final String PATH = "/cluster/v1/brokers/logs";

  public ReportLogsRequest(String clusterId, int brokerId, long brokerEpoch, List<Log> logs,
      List<Integer> knownBrokers) {
    this(clusterId, brokerId, brokerEpoch, logs, knownBrokers, null);
  }

  public ReportLogsRequest withUploadedTopics(@Nullable Map<UUID, Long> topics) {
    return new ReportLogsRequest(clusterId, brokerId, brokerEpoch, logs, knownBrokers, topics);
  }

  /**
   * The end of one log.
   *
   * @param leaderEpoch the latest epoch that has started in the log, even if it has no record, or -1 for none
   * @param stray whether the broker has moved or will move the log aside, so that the log cannot become a replica
   * @param incomplete whether the log may have lost acknowledged records, and has not been in the ISR since
   */
  public record Log(UUID topicId, String topic, int partition, int leaderEpoch, long endOffset, boolean stray,
      boolean incomplete) {
    public Log(UUID topicId, String topic, int partition, int leaderEpoch, long endOffset, boolean stray) {
      this(topicId, topic, partition, leaderEpoch, endOffset, stray, false);
    }
  }
}
