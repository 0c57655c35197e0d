package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Opaque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests and responses of Kafka's classic group protocol, independent of their versions and encoding. */
public final class ClassicMessages {
  private ClassicMessages() {
  }

  /** An assignor that a member supports, with the member's input for it. */
  public record Protocol(String name, Opaque metadata) {}

  /**
   * The sender of a request.
   *
   * @param generation the generation, or the member epoch in a consumer group; -1 if the sender is not a member
   */
  public record Sender(String group, String memberId, @Nullable String instanceId, int generation) {}

  /**
   * A request to join a group.
   *
   * @param memberId empty if the client is not a member yet
   * @param newMemberId a random id, which the coordinator uses if the client needs one
   * @param confirmsId whether a new dynamic member repeats its request with the id that it receives
   * @param canSkipAssignment whether the client can be the leader without computing an assignment
   */
  public record Join(String group, String memberId, String newMemberId, MemberClient client, int sessionTimeoutMs,
      int rebalanceTimeoutMs, String protocolType, List<Protocol> protocols, boolean confirmsId,
      boolean canSkipAssignment) {}

  /**
   * The response to a {@link Join}.
   *
   * @param generation {@link #ID_REQUIRED} if the client must repeat its request with the member id
   * @param leader empty if the coordinator computes the assignment
   * @param members all members if the receiver is the leader; otherwise empty
   */
  public record Joined(String memberId, int generation, String protocolType, String protocolName, String leader,
      boolean skipAssignment, List<Peer> members) {
    public static final int ID_REQUIRED = -1;
  }

  /** A member as its leader sees it. */
  public record Peer(String memberId, @Nullable String instanceId, Opaque metadata) {}

  /**
   * A request for the sender's assignment.
   *
   * @param assignments the assignments of all members by member id if the sender is the leader
   */
  public record Sync(Sender sender, @Nullable String protocolType, @Nullable String protocolName,
      Map<String, Opaque> assignments) {}

  public record Synced(@Nullable String protocolType, @Nullable String protocolName, Opaque assignment) {}

  /** A member to remove. An administrator identifies a static member by its instance id and an empty member id. */
  public record Leaver(String memberId, @Nullable String instanceId) {}
}
