package io.ottla.broker.group.core;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A poll that the coordinator has started.
 *
 * @param id identifies the poll in all later requests
 */
public record Poll(long id, Assignment assignment) {
  /** Without this field, a broker of release 0.4.0 would not send the poll's id to its client. */
  @JsonProperty
  boolean checksReceipt() {
    return true;
  }
}
