package io.ottla.common.metadata;

import io.ottla.common.metadata.settings.ClusterConfigs;

/**
 * The compacted topics in which coordinators store their state. The controller creates each one on first use and stores
 * its id in a cluster setting, so a user topic that already has the usual name is never mistaken for it.
 */
public enum InternalTopic {
  OFFSETS("__consumer_offsets", ClusterConfigs.OFFSETS_TOPIC_ID, "consumer groups"),
  QUEUES("__queue_state", "queue.state.topic.id", "queues"),
  TRANSACTIONS("__transaction_state", "transaction.state.topic.id", "transactions");

  private final String usualName;
  private final String idSetting;
  private final String contents;

  InternalTopic(String usualName, String idSetting, String contents) {
    this.usualName = usualName;
    this.idSetting = idSetting;
    this.contents = contents;
  }

  public String usualName() {
    return usualName;
  }

  /** Returns the name of the cluster setting that holds the topic's id. Users cannot change it. */
  public String idSetting() {
    return idSetting;
  }

  /** Returns what the topic stores, for messages. */
  public String contents() {
    return contents;
  }
}
