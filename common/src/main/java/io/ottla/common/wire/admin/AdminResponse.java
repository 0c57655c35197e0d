package io.ottla.common.wire.admin;

/** The active controller's response to an {@link AdminRequest}. */
public interface AdminResponse {
  /**
   * Returns the index of the metadata log entry that contains the change. Returns an earlier index if no change was
   * needed, and 0 for a validate-only creation.
   */
  long metadataIndex();
}
