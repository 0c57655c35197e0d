package io.ottla.common.wire.admin;

/** The active controller's response to an {@link AdminRequest}. */
public interface AdminResponse {
  /**
   * Returns the index of the metadata log entry that contains the change. If no change was needed, returns the index of
   * an existing entry. Returns 0 for a validate-only creation.
   */
  long metadataIndex();
}
