package io.ottla.broker.group.core;

import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The requests and responses of {@link ShareGroups}. */
public final class ShareMessages {
  public static final int JOIN = 0;
  public static final int LEAVE = -1;

  private ShareMessages() {
  }

  /** @param topics null if the subscription has not changed */
  public record Heartbeat(String group, String member, int epoch, MemberClient client,
      @Nullable SortedSet<String> topics) {
    public Heartbeat leaving() {
      return new Heartbeat(group, member, LEAVE, client, null);
    }
  }

  /**
   * A subscribed topic without a queue.
   *
   * @param lookBackMs {@link Long#MAX_VALUE} if the topic was created after a member had subscribed to its name, 0 if
   *     it was not, and {@link ShareGroups#FAILOVER_MS} if the coordinator cannot know
   */
  public record MissingQueue(String topic, UUID topicId, long lookBackMs) {}

  /** @param assignment the topics whose partitions the member consumes, or null if its client knows them */
  public record Reply(int epoch, int intervalMs, @Nullable List<Topics.Topic> assignment) {}

  public record Listed(String group, boolean hasMembers) {}

  public record Description(int epoch, List<Participant> members) {}

  public record Participant(String id, int epoch, MemberClient client, SortedSet<String> topics,
      List<Topics.Topic> assigned) {}

  /** A member that subscribes to a given topic. The components are sent between brokers. */
  public record Subscriber(String id, String clientId, String host) {}
}
