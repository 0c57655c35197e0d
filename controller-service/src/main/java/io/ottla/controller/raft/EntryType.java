package io.ottla.controller.raft;

/** The type of a metadata log entry. The numeric code is stored on disk, so its meaning must never change. */
public enum EntryType {
  /** Metadata records; the payload is opaque to Raft. */
  DATA(0),
  /** The no-op that opens a leader's term; the payload names the leader and the voters that elected it. */
  LEADER_CHANGE(1),
  /** A new voter set, written by a membership change. */
  VOTER_SET(2);

  private final int code;

  EntryType(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Returns the type with the given on-disk code. Throws on an unknown code, which indicates a newer format. */
  public static EntryType ofCode(int code) {
    for (EntryType type : values()) {
      if (type.code == code) {
        return type;
      }
    }
    throw new IllegalArgumentException("unknown entry type " + code);
  }
}
