package io.ottla.controller.raft;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Iterator;

/**
 * Builds the payload of the first entry of a term, which lists the leader, the voters, and the voters that elected the
 * leader. The JSON is for human readers; no code parses it.
 */
final class LeaderChange {
  private LeaderChange() {
  }

  static byte[] payload(ReplicaKey leader, VoterSet voters, Collection<ReplicaKey> grantingVoters) {
    var json = new StringBuilder("{\"leaderId\":").append(leader.nodeId()).append(",\"voters\":[");
    appendIds(json, voters.voters().stream().map(Voter::key).iterator());
    json.append("],\"grantingVoters\":[");
    appendIds(json, grantingVoters.iterator());
    return json.append("]}").toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void appendIds(StringBuilder json, Iterator<ReplicaKey> keys) {
    while (keys.hasNext()) {
      json.append(keys.next().nodeId());
      if (keys.hasNext()) {
        json.append(',');
      }
    }
  }
}
