package io.ottla.broker.group.core;

/**
 * A poll that the coordinator has started.
 *
 * @param id identifies the poll in all later requests
 * @param checksReceipt whether the coordinator redelivers records that the client did not receive; false from an older
 *     coordinator, which omits the field
 */
public record Poll(long id, Assignment assignment, boolean checksReceipt) {
  public Poll(long id, Assignment assignment) {
    this(id, assignment, true);
  }
}
