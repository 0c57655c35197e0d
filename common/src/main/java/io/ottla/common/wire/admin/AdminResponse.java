package io.ottla.common.wire.admin;

/** The active controller's answer to an {@link AdminRequest}. */
public interface AdminResponse {
  /**
   * Index of the entry with the change; of an earlier one when nothing had to be changed, 0 for a creation that was
   * only validated.
   */
  long metadataIndex();
}
