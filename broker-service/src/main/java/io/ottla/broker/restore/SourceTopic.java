package io.ottla.broker.restore;

import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.List;

/**
 * A topic as the source cluster's checkpoint describes it.
 *
 * @param origins the source topic, followed by the topics that it was itself restored from
 */
public record SourceTopic(RemoteTopic.Kind kind, List<RemoteOrigin> origins, List<Log> logs) {
  /** A partition's committed remote log at the time of the checkpoint. */
  public record Log(long generation, long startOffset, long endOffset) {}

  RemoteOrigin origin() {
    return origins.getFirst();
  }
}
