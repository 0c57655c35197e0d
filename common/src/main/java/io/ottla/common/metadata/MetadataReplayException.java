package io.ottla.common.metadata;

/**
 * Thrown if a committed metadata log entry cannot be applied, because it cannot be parsed, contains an unknown record
 * type or version, or would violate an invariant of the image. The node must stop applying entries and take itself out
 * of service (quarantine). If it skipped the entry, its metadata would diverge from that of the other nodes.
 */
public class MetadataReplayException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MetadataReplayException(String message) {
    super(message);
  }

  public MetadataReplayException(String message, Throwable cause) {
    super(message, cause);
  }
}
