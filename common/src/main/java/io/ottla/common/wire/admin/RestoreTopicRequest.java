package io.ottla.common.wire.admin;

import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.List;
import java.util.Objects;

/**
 * The request body of {@code POST /cluster/v1/remote/restore}, which creates a topic together with its remote logs or
 * its downloads. The controller adds the setting that enables the kind.
 *
 * @param topic the topic, with the id below which the sender has written the manifests
 * @param leaderEpoch the lowest leader epoch at which the partitions may start
 * @param generation a metadata index that the sender has reached
 * @param logs one log for each partition, or the copy to download; a log without a manifest is empty
 */
public record RestoreTopicRequest(CreateTopicRequest topic, int leaderEpoch, RemoteTopic.Kind kind, long generation,
    List<RemoteOrigin> origins, List<RemoteLog> logs) implements RemoteRequest<CreateTopicResponse> {
  public RestoreTopicRequest {
    Objects.requireNonNull(topic, "topic is missing");
    Objects.requireNonNull(kind, "kind is missing");
    origins = List.copyOf(origins);
    logs = List.copyOf(logs);
  }

  /** Returns the text for the audit log, which omits the logs. */
  @Override
  public String toString() {
    return "restore " + topic + " as " + kind + " from " + origins;
  }
}
