package io.ottla.controller.runtime;

/**
 * The lifecycle state of a controller.
 *
 * @param detail the reason for waiting or the problem, with its remedy; empty if there is none
 */
public record NodeState(Stage stage, String detail) {
  public enum Stage {
    /** The controller is opening its directory. */
    STARTING,
    /** The controller is waiting for all initial voters to agree on the cluster bootstrap. */
    FORMING,
    /** The peers belong to a cluster that this controller cannot join with its current settings. */
    LEFT_OUT,
    /** The controller is recovering its log. */
    RECOVERING,
    /** The controller is participating in the quorum. */
    RUNNING,
    /** The directory may have lost acknowledged data. The controller reports this state and does nothing else. */
    QUARANTINED,
    STOPPING,
    /** The controller has stopped because of an error. */
    FAILED
  }
}
