package io.ottla.controller.raft;

import java.util.UUID;

/** A current or prospective member of the quorum, with the host and port of its internal listener. */
public record Voter(ReplicaKey key, String host, int port) {
  /** Rejects an invalid port, and characters that would break {@link #encode} and occur in no valid host. */
  public Voter {
    if (host.isEmpty()
        || host.chars().anyMatch(c -> c <= ' ' || c == '"' || c == '\\' || c == '/' || c == '@' || c == ',')) {
      throw new IllegalArgumentException("'" + host + "' is not a host");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(port + " is not a port");
    }
  }

  /** Encodes this voter as {@code id@host:port/directory}. */
  String encode() {
    return key.nodeId() + "@" + host + ":" + port + "/" + key.directoryId();
  }

  static Voter decode(String text) {
    int at = text.indexOf('@');
    int slash = text.lastIndexOf('/');
    int colon = slash < 0 ? -1 : text.lastIndexOf(':', slash);
    if (at < 1 || colon <= at + 1) {
      throw new IllegalArgumentException("'" + text + "' is not a voter");
    }
    var key = new ReplicaKey(Integer.parseInt(text.substring(0, at)), UUID.fromString(text.substring(slash + 1)));
    return new Voter(key, text.substring(at + 1, colon), Integer.parseInt(text.substring(colon + 1, slash)));
  }
}
