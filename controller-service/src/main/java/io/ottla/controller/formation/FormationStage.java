package io.ottla.controller.formation;

/** The stage of cluster bootstrap that a controller's directory has reached. */
public enum FormationStage {
  /** Nothing has been persisted. The directory id exists only in memory and changes on restart. */
  UNFORMATTED,
  /** The controller has durably accepted a proposal and is waiting for the commit. */
  PREPARED,
  /** The directory is formatted and permanently belongs to a cluster. */
  FORMED
}
