package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.monitor.ChangeLog.Change;
import io.ottla.broker.admin.monitor.ClusterEvent.QuorumChanged;
import io.ottla.common.security.AclOperation;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One client's cursor in the {@link ChangeLog}, which applies the client's current ACLs. Not thread-safe. */
public final class EventFeed {
  private final AuthorizedAdmin cluster;
  private final ChangeLog changes;
  private final QuorumMonitor quorum;
  private long index;
  private @Nullable QuorumChanged quorumState;

  /** Receives the events. */
  @FunctionalInterface
  public interface Sink {
    /** @param id the metadata index if this is the last event of its entry, and otherwise null */
    void send(ClusterEvent event, @Nullable Long id) throws IOException;
  }

  /** @param lastId the metadata index after which the feed starts, or null to start now */
  public EventFeed(AuthorizedAdmin cluster, ChangeLog changes, QuorumMonitor quorum, @Nullable Long lastId) {
    this.cluster = cluster;
    this.changes = changes;
    this.quorum = quorum;
    this.index = lastId == null ? cluster.image().index() : lastId;
  }

  /** Returns the metadata index up to which all events were sent. */
  public long index() {
    return index;
  }

  /** Sends the events since the previous call. Never waits for another node. */
  public void poll(Sink sink) throws IOException {
    // The change log is ahead of the published image. A client that reloads after an event must see the change.
    long published = cluster.image().index();
    if (published != index) {
      for (Change change : changes.between(index, published)) {
        List<ClusterEvent> events = change.events().stream().filter(event -> isVisible(cluster, event)).toList();
        for (int at = 0; at < events.size(); at++) {
          sink.send(events.get(at), at == events.size() - 1 ? change.index() : null);
        }
      }
      index = published;
    }
    QuorumChanged state = cluster.allowsOnCluster(AclOperation.DESCRIBE) ? quorum.poll() : null;
    if (state != null) {
      if (quorumState != null && !state.equals(quorumState)) {
        sink.send(state, null);
      }
      quorumState = state;
    }
  }

  static boolean isVisible(AuthorizedAdmin cluster, ClusterEvent event) {
    return switch (event) {
      case ClusterEvent.TopicChanged topic -> cluster.allows(AclOperation.DESCRIBE, topic.name());
      case PartitionSummary partition -> cluster.allows(AclOperation.DESCRIBE, partition.topic());
      case ClusterEvent.KeysRemapped keys -> cluster.allows(AclOperation.DESCRIBE, keys.topic())
          && cluster.allowsOnGroup(AclOperation.DESCRIBE, keys.queue());
      case ClusterEvent.BrokerChanged _ -> cluster.allowsOnCluster(AclOperation.DESCRIBE);
      case QuorumChanged _ -> cluster.allowsOnCluster(AclOperation.DESCRIBE);
      case ClusterEvent.Reset _ -> true;
    };
  }
}
