package io.ottla.common.security.node;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The reason why a request from another node fails authentication. */
public enum NodeAuthFailure {
  /** The request has no credentials, or they are malformed. */
  NO_CREDENTIAL,
  /** The caller has a different secret, or the request was modified in transit. */
  BAD_MAC,
  /** The caller belongs to a different cluster. */
  CLUSTER_ID,
  /** The same request was received before. */
  REPLAY,
  /** The caller's certificate names a different node, or has expired. */
  CERTIFICATE,
  /** A broker has sent a request that only controllers may send. */
  ROLE,
  /** This node has restarted or the session has expired. The caller starts a new session. */
  UNKNOWN_SESSION;

  /** The reasons that do not occur in normal operation, which are counted in metrics. */
  public static final Set<NodeAuthFailure> COUNTED = Collections.unmodifiableSet(EnumSet.range(NO_CREDENTIAL, ROLE));
}
