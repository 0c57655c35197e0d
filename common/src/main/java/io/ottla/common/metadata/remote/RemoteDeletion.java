package io.ottla.common.metadata.remote;

import java.util.List;
import java.util.UUID;

/**
 * Pending work: delete a topic's objects up to and including a generation. A topic has at most one pending deletion.
 *
 * @param origins the topics whose objects must be deleted too, once their cluster is adopted
 */
public record RemoteDeletion(UUID topicId, long generation, List<RemoteOrigin> origins) {
  public RemoteDeletion {
    origins = List.copyOf(origins);
  }
}
