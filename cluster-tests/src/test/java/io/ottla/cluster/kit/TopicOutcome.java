package io.ottla.cluster.kit;

/** The outcome of a request to create or delete a topic, as the client observed it. */
public record TopicOutcome(Kind kind, String detail) {
  public enum Kind {
    /** The change is committed. */
    ACKNOWLEDGED,
    /** The change was rejected and will never be applied. */
    REFUSED,
    /** The change may have been applied, or may be applied later. */
    UNKNOWN
  }
}
