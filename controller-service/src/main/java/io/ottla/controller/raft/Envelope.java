package io.ottla.controller.raft;

/**
 * The header of every Raft message. The receiver changes no state if the cluster id is not its own, or if {@code to}
 * does not match both its node id and its directory id.
 *
 * @param term the sender's current term when it sent the message
 * @param requestId an id chosen by the requester and repeated in the reply
 */
public record Envelope(String clusterId, ReplicaKey from, ReplicaKey to, long term, long requestId) {
  public Envelope reply(ReplicaKey replier, long replierTerm) {
    return new Envelope(clusterId, replier, from, replierTerm, requestId);
  }
}
