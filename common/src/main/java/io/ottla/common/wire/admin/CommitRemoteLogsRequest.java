package io.ottla.common.wire.admin;

import io.ottla.common.metadata.remote.RemoteLog;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/remote/commit}, with which a leader commits changes to the remote logs of
 * its partitions. The controller accepts or rejects each commit separately.
 */
public record CommitRemoteLogsRequest(int brokerId, long brokerEpoch, List<Commit> commits)
    implements
      RemoteRequest<CommitRemoteLogsResponse> {
  /** The maximum number of commits in one request. */
  public static final int MAX_COMMITS = 1_000;

  public CommitRemoteLogsRequest {
    commits = List.copyOf(commits);
  }

  public enum Type {
    /**
     * Replaces the log if its manifest is still {@code previousManifest}. The start of a tiered log never falls, and
     * its end falls only while the log is unverified.
     */
    MANIFEST,
    /** Raises the start of a tiered log to the start of {@code log}, whatever its manifest is. */
    START,
    /** Ends the download of a restored compacted partition. */
    DOWNLOADED
  }

  /** @param log the new state, with the topic's current generation */
  public record Commit(UUID topicId, int partition, int leaderEpoch, @Nullable String previousManifest, RemoteLog log,
      Type type) {
    public Commit {
      Objects.requireNonNull(topicId, "topicId is missing");
      Objects.requireNonNull(log, "log is missing");
      Objects.requireNonNull(type, "type is missing");
    }
  }
}
