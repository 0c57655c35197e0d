package io.ottla.controller.raft;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The voters of the quorum, sorted by key so that iteration is deterministic. A node id may appear twice with different
 * directory ids while a disk is being replaced, because the new directory is added before the old one is removed.
 *
 * @param voters at least one voter, with distinct keys
 */
public record VoterSet(List<Voter> voters) {
  /** Sorts the voters. Rejects an empty set, which has no majority, and duplicate keys, which would count twice. */
  public VoterSet {
    var sorted = new ArrayList<>(voters);
    sorted.sort(Comparator.comparing(Voter::key));
    Set<ReplicaKey> keys = new HashSet<>();
    for (Voter voter : sorted) {
      if (!keys.add(voter.key())) {
        throw new IllegalArgumentException(voter.key() + " appears twice among the voters");
      }
    }
    if (sorted.isEmpty()) {
      throw new IllegalArgumentException("a voter set needs at least one voter");
    }
    voters = List.copyOf(sorted);
  }

  public int size() {
    return voters.size();
  }

  /** Returns the size of a majority, floor(n/2) + 1. Any two groups of this size share a voter. */
  public int majority() {
    return voters.size() / 2 + 1;
  }

  /** Returns whether a voter has both the node id and the directory id of the given key. */
  public boolean contains(ReplicaKey key) {
    return find(key).isPresent();
  }

  public Optional<Voter> find(ReplicaKey key) {
    for (Voter voter : voters) {
      if (voter.key().equals(key)) {
        return Optional.of(voter);
      }
    }
    return Optional.empty();
  }

  /** Returns the keys of all voters except the given one, in sorted order. */
  public List<ReplicaKey> peersOf(ReplicaKey self) {
    var peers = new ArrayList<ReplicaKey>(voters.size());
    for (Voter voter : voters) {
      if (!voter.key().equals(self)) {
        peers.add(voter.key());
      }
    }
    return List.copyOf(peers);
  }

  public VoterSet with(Voter voter) {
    var more = new ArrayList<>(voters);
    more.add(voter);
    return new VoterSet(more);
  }

  /** Returns a copy of this set without the given voter. At least one other voter must remain. */
  public VoterSet without(ReplicaKey key) {
    return new VoterSet(voters.stream().filter(voter -> !voter.key().equals(key)).toList());
  }

  /** Returns the payload of a {@link EntryType#VOTER_SET} entry: a JSON array of {@code "id@host:port/directory"}. */
  public byte[] encode() {
    var json = new StringBuilder("[");
    for (Voter voter : voters) {
      json.append(json.length() > 1 ? ",\"" : "\"").append(voter.encode()).append('"');
    }
    return json.append(']').toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Parses a payload written by {@link #encode}.
   *
   * @throws IllegalArgumentException if the payload is malformed
   */
  public static VoterSet decode(byte[] payload) {
    String text = new String(payload, StandardCharsets.UTF_8);
    if (text.length() < 4 || !text.startsWith("[\"") || !text.endsWith("\"]")) {
      throw new IllegalArgumentException("not a voter set: " + text);
    }
    var voters = new ArrayList<Voter>();
    for (String one : text.substring(2, text.length() - 2).split("\",\"", -1)) {
      voters.add(Voter.decode(one));
    }
    return new VoterSet(voters);
  }
}
