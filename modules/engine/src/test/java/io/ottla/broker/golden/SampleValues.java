package io.ottla.broker.golden;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Values that several golden samples share. The golden files contain them, so they cannot change. */
public final class SampleValues {
  public static final String CLUSTER = "cluster-1";
  public static final long TIME_MS = 1_700_000_000_123L;
  public static final UUID TOPIC_ID = UUID.fromString("01020304-0506-0708-890a-0b0c0d0e0f10");
  public static final TopicIdPartition PARTITION = new TopicIdPartition(TOPIC_ID, 3);
  /** Each caller has at most one group, because the order of a larger set differs between runs. */
  public static final List<Caller> CLIENTS =
      List.of(new Caller("User:zoë", Set.of("Group:staff"), "192.0.2.1"), Caller.anonymous("192.0.2.2"));
  public static final Producer PRODUCER = new Producer(5_000_000_001L, (short) 300);
  public static final Participants PARTICIPANTS = Participants.of(
      List.of(PARTITION, new TopicIdPartition(TOPIC_ID, 5), new TopicIdPartition(new UUID(1, 2), 7)),
      List.of("audit", "billing"));

  private SampleValues() {
  }
}
