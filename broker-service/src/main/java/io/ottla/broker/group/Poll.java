package io.ottla.broker.group;

/**
 * A poll that has begun.
 *
 * @param id names the poll in all later calls about it
 * @param checksReceipt whether the coordinator redelivers what a client did not receive; false from an older
 *     coordinator, which omits the field
 */
public record Poll(long id, Assignment assignment, boolean checksReceipt) {
  /** A poll of this version's coordinator. */
  public Poll(long id, Assignment assignment) {
    this(id, assignment, true);
  }
}
